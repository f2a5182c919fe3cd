//! Words the arithmetic of an answer.

use ceiling_answer::answer::{Calls, Clients, Demand, Sum, Term, Terms as SumTerms};
use ceiling_core::metrics::{Server, SizeUnit, UnitTimes};
use ceiling_numbers::RateUnit;

use super::quantities::{counted, noun, number, one_of, per, percent, rate, size, time};
use crate::outlook::throughput;
use crate::phrases::{in_peak, period};
use crate::terms::Terms;

/// The clauses of a sum. A line break precedes an equation.
pub(super) fn clauses(sum: &Sum, terms: &Terms) -> Vec<String> {
    let factor = |rate_hz: f64| rate(rate_hz, terms.rate_unit);
    let of_log = sum.demand().filter(|demand| demand.period.is_none()).and_then(|demand| demand.peak);
    let of_log = of_log.map(in_peak).unwrap_or_default();
    let at_peak = |is_peak: bool| {
        if is_peak && sum.demand().is_none_or(|one| one.peak.is_none()) {
            " in the peak phase"
        } else {
            &of_log
        }
    };
    match sum {
        Sum::Capacity { demand, level, clients, peak_factor, .. } => {
            let rate_hz = level * demand.capacity_hz();
            let of_peak = peak_factor.map(|peak| {
                let reason =
                    demand.peak.map_or("the phases multiply the file's rate, so that".to_owned(), |own| {
                        format!("that is the rate{}, so its mean", in_peak(own))
                    });
                format!(
                    "{reason} can be {} ÷ {} = {}",
                    factor(rate_hz),
                    number(peak),
                    throughput(rate_hz / peak, terms)
                )
            });
            let of_clients = clients
                .map(|clients| supported_clients(clients, rate_hz, terms) + at_peak(peak_factor.is_some()));
            [format!("{}:\n{}", need(demand, terms), capacity(demand, *level, terms))]
                .into_iter()
                .chain(of_clients.or(of_peak))
                .collect()
        }
        Sum::Agents { demand, level, rate_hz, is_peak, .. } => vec![format!(
            "{}:\n{} × {}{} = {}{}",
            need(demand, terms),
            factor(*rate_hz),
            amount(demand),
            allowed(" ÷ ", *level),
            counted(rate_hz * demand.amount / level, "agent"),
            at_peak(*is_peak)
        )],
        Sum::Utilization { demand: Some(demand), terms: Some(own), .. } => of_terms(demand, own, terms),
        Sum::Utilization { demand, rate_hz, is_peak, clients, .. } => {
            let of_demand = demand.as_ref().map(|demand| {
                format!(
                    "{}:\n{}{}",
                    need(demand, terms),
                    utilization(demand, *rate_hz, terms),
                    at_peak(*is_peak)
                )
            });
            clients.map(|clients| offered_by(clients, terms)).into_iter().chain(of_demand).collect()
        }
        Sum::Backlog { demand, job_count, spare_ratio, deadline, .. } => {
            backlog(demand, *job_count, *spare_ratio, deadline.as_ref())
        }
        Sum::Calls { calls: Calls { model, count, input_tokens, output_tokens, .. }, .. } => vec![format!(
            "a {} makes {} to `{model}`, with {} input and {} output tokens",
            terms.work(),
            count.map_or("calls".to_owned(), |count| counted(count, "call")),
            number(*input_tokens),
            number(*output_tokens)
        )],
    }
}

/// One sum for each kind of work, and their total.
fn of_terms(demand: &Demand, own: &SumTerms, terms: &Terms) -> Vec<String> {
    let closed = if own.has_closed_hours { ", with those from the closed hours" } else { "" };
    let clause = |(index, term): (usize, &Term)| {
        let mut demand = demand.clone();
        demand.amount = term.amount;
        let terms = Terms { rate_unit: RateUnit::fitting(term.rate_hz), ..terms.clone() };
        let work =
            term.kind.as_ref().map_or(format!("a {}", terms.work()), |kind| format!("a request of `{kind}`"));
        let part =
            if index + 1 == own.list.len() { period(own.period.as_ref()) + closed } else { String::new() };
        format!("{work} {}:\n{}{part}", takes(&demand), utilization(&demand, term.rate_hz, &terms))
    };
    let total: f64 = own.list.iter().map(|term| term.rate_hz * term.amount / demand.size.per_s()).sum();
    let total = (own.list.len() > 1).then(|| format!("the kinds together have {}", percent(total)));
    own.list.iter().enumerate().map(clause).chain(total).collect()
}

/// Divides the time for which a request holds a unit, if that starts on demand or is kept.
pub(super) fn unit_times(demand: &Demand) -> Option<String> {
    let UnitTimes { start_s, starting_ratio, kept_ratio } = demand.unit_times?;
    let [starting_s, kept_s] = [starting_ratio, kept_ratio].map(|ratio| ratio * demand.amount);
    let starts = match starting_s / start_s {
        _ if starting_s == 0.0 => String::new(),
        count if count < 1.005 => format!(" + {} cold × {}", percent(count), time(start_s)),
        count => format!(" + {} × {}", counted(count, "start"), time(start_s)),
    };
    let kept = if kept_s > 0.0 { format!(" + {} kept", time(kept_s)) } else { String::new() };
    Some(format!(
        "those {} are {} of work{starts}{kept}",
        time(demand.amount),
        time((demand.amount - starting_s - kept_s).max(0.0))
    ))
}

fn backlog(
    demand: &Demand,
    job_count: f64,
    spare_ratio: f64,
    deadline: Option<&(Box<Demand>, f64)>,
) -> Vec<String> {
    let jobs = ceiling_numbers::counted(job_count, "job");
    let spare = if spare_ratio < 1.0 {
        format!(", since new work leaves {}", percent(spare_ratio))
    } else {
        String::new()
    };
    let time_s = job_count / (spare_ratio * demand.capacity_hz());
    let of_time = format!(
        "a job {}:\n{jobs} × {} ÷ {}{} = {}{spare}",
        takes(demand),
        amount(demand),
        size(demand.size),
        allowed(" ÷ ", spare_ratio),
        time(time_s)
    );
    let of_deadline = deadline.map(|(agents, deadline_s)| {
        let count = counted(job_count * agents.amount / deadline_s, "agent");
        format!("meeting the deadline needs {jobs} × {} ÷ {} = {count}", amount(agents), time(*deadline_s))
    });
    [of_time].into_iter().chain(of_deadline).collect()
}

/// Such as `1 core × 80 % ÷ 35.4 ms = 22.6 requests/s`.
pub(crate) fn capacity(demand: &Demand, level: f64, terms: &Terms) -> String {
    let rate_hz = level * demand.capacity_hz();
    let period_s = demand.size.period_s.filter(|period_s| *period_s != terms.rate_unit.seconds());
    let in_period = period_s.map(|period_s| format!("{} {} = ", number(rate_hz * period_s), per(period_s)));
    format!(
        "{}{} ÷ {} = {}{}",
        size(demand.size),
        allowed(" × ", level),
        amount(demand),
        in_period.unwrap_or_default(),
        throughput(rate_hz, terms)
    )
}

/// The rate has the period of a quota, so that the units cancel.
fn utilization(demand: &Demand, rate_hz: f64, terms: &Terms) -> String {
    let offered = match demand.size.period_s {
        Some(period_s) => format!("{} {}", number(rate_hz * period_s), per(period_s)),
        None => rate(rate_hz, terms.rate_unit),
    };
    format!(
        "{offered} × {} ÷ {} = {}",
        amount(demand),
        size(demand.size),
        percent(rate_hz / demand.capacity_hz())
    )
}

fn allowed(operator: &str, level: f64) -> String {
    if level < 1.0 { format!("{operator}{}", percent(level)) } else { String::new() }
}

fn amount(demand: &Demand) -> String {
    if demand.size.period_s.is_some() { number(demand.amount) } else { time(demand.amount) }
}

fn need(demand: &Demand, terms: &Terms) -> String {
    format!("a {} {}{}", terms.work(), takes(demand), period(demand.period.as_ref()))
}

fn takes(demand: &Demand) -> String {
    let id = &demand.resource.id;
    let calls = demand
        .call_count
        .filter(|count| (count - 1.0).abs() > 0.05)
        .map(|count| format!(" in {}", counted(count, "call")));
    let calls = calls.unwrap_or_default();
    let owner = if id.server() == Some(&Server::Provider) { "the provider".to_owned() } else { id.owner() };
    match demand.size.unit {
        SizeUnit::Cores => format!("takes {} of {}", amount(demand), one_of(id)),
        SizeUnit::Units => format!("holds {} for {}", one_of(id), amount(demand)),
        SizeUnit::Agents | SizeUnit::People | SizeUnit::Slots => {
            format!("occupies {} for {}{calls}", one_of(id), amount(demand))
        }
        SizeUnit::Calls => format!("uses {} of {owner}", counted(demand.amount, "call")),
        SizeUnit::Money => format!("costs {} at {owner}", amount(demand)),
        unit => format!("uses {} of {owner}{calls}", counted(demand.amount, noun(unit))),
    }
}

fn supported_clients(clients: Clients, rate_hz: f64, terms: &Terms) -> String {
    let count = rate_hz * clients.cycle_s;
    let agents = (clients.agents_each != 1.0)
        .then(|| format!(", or {}", counted(count * clients.agents_each, terms.noun())));
    let cycle = time(clients.cycle_s);
    let noun = client(clients, terms);
    format!(
        "each {noun} sends one every {cycle}{}:\n{} × {cycle} = {}{}",
        parts(clients),
        rate(rate_hz, terms.rate_unit),
        counted(count, noun),
        agents.unwrap_or_default()
    )
}

fn offered_by(clients: Clients, terms: &Terms) -> String {
    let cycle = time(clients.cycle_s);
    let noun = client(clients, terms);
    format!(
        "without waits, each {noun} sends a {} every {cycle}{}:\n{} ÷ {cycle} = {}",
        terms.work(),
        parts(clients),
        ceiling_numbers::counted(clients.count, noun),
        throughput(clients.count / clients.cycle_s, terms)
    )
}

fn client(clients: Clients, terms: &Terms) -> &'static str {
    match () {
        () if clients.are_recorded => "user",
        () if clients.agents_each == 1.0 => terms.noun(),
        () => "client",
    }
}

fn parts(clients: Clients) -> String {
    if clients.pause_s > 0.0 {
        format!(", with its pause of {}", time(clients.pause_s))
    } else {
        String::new()
    }
}
