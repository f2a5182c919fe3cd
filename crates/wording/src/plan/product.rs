//! Words the kinds of work and the bill of a plan.

use ceiling_answer::answer::KindRow;
use ceiling_answer::plan::{Product, ProductState};
use ceiling_core::metrics::{BillItem, DAYS_PER_MONTH};
use ceiling_numbers::rough_percent;
use ceiling_search::judge::Support;

use super::WordedPlan;
use super::note::PlanNote;
use super::section::{Section, or_missing};
use crate::bill::{item_name, items, monthly};
use crate::kinds;
use crate::why::quantities::{number, time};

const TODAY: &str = "today";

impl WordedPlan<'_> {
    /// The verdict and the cost of each kind of work, if the kinds have streams.
    pub fn kinds(&self) -> Option<Section> {
        let product = self.product.as_ref()?;
        let first =
            product.target.as_ref().or(product.changed.as_ref()).filter(|state| !state.kinds.is_empty())?;
        let verdicts = [("at the target", &product.target), ("after the change", &product.changed)];
        let verdicts: Vec<_> =
            verdicts.into_iter().filter_map(|(title, state)| Some((title, state.as_ref()?))).collect();
        let costs = self.priced_states(product);
        let row = |(index, kind): (usize, &KindRow)| {
            let of_verdicts = verdicts.iter().map(|(_, state)| {
                or_missing(state.kinds.get(index).map(|own| kinds::verdict(own, &self.terms)))
            });
            let of_costs =
                costs.iter().map(|(_, state)| or_missing(state.kinds.get(index).and_then(kinds::cost)));
            [kind.name.clone(), kinds::load(kind.load)]
                .into_iter()
                .chain(of_verdicts)
                .chain(of_costs)
                .collect()
        };
        let titles = verdicts.iter().chain(&costs).map(|(title, _)| *title);
        let header: Vec<&str> = ["kind", "peak load"].into_iter().chain(titles).collect();
        let section = Section::new(
            "Each kind of work",
            &header,
            first.kinds.iter().enumerate().map(row).collect(),
            Vec::new(),
        );
        Some(Section { text_column_count: 2 + verdicts.len(), ..section })
    }

    /// Each model and pool with its monthly cost before and after, and the use of the pools in the end.
    pub fn bill(&self) -> Option<Section> {
        let costs = self.priced_states(self.product.as_ref()?);
        let bill = costs.last()?.1.bill.as_ref()?;
        let of_item = |item: &BillItem| {
            let own = |state: &ProductState| {
                let same = state
                    .bill
                    .as_ref()?
                    .items
                    .iter()
                    .find(|one| one.name == item.name && one.pool.is_some() == item.pool.is_some());
                Some(monthly(same?.cost_per_day()))
            };
            let pool = item.pool.map(|index| &bill.pools[index]);
            let used = [
                pool.map(|pool| number(pool.machine_count)),
                pool.and_then(|pool| pool.busy_ratio.map(rough_percent)),
                pool.and_then(|pool| pool.wait_s_p95.map(time)),
            ];
            [Some(item_name(bill, item))]
                .into_iter()
                .chain(costs.iter().map(|(_, state)| own(state)))
                .chain(used)
                .map(or_missing)
                .collect()
        };
        let totals = costs.iter().map(|(_, state)| or_missing(state.cost_per_day().map(monthly)));
        let total =
            ["total".to_owned()].into_iter().chain(totals).chain([(); 3].map(|()| String::new())).collect();
        let header: Vec<&str> = [""]
            .into_iter()
            .chain(costs.iter().map(|(title, _)| *title))
            .chain(["machines", "busy", "p95 wait"])
            .collect();
        let rows = bill.items.iter().map(of_item).chain([total]).collect();
        Some(Section::new("The bill", &header, rows, vec!["A month has 730 hours.".to_owned()]))
    }

    /// The monthly bill before and after, each with its title.
    pub fn monthly_bills(&self) -> Vec<(String, String)> {
        let Some(product) = &self.product else { return Vec::new() };
        let of_state = |(_, state): (_, &ProductState)| {
            Some((format!("A month {}", self.when(product, state)), monthly(state.cost_per_day()?)))
        };
        self.priced_states(product).into_iter().filter_map(of_state).collect()
    }

    /// The same as one sentence, with the items of the last.
    pub(super) fn note_on_bill(&self) -> Option<PlanNote> {
        let product = self.product.as_ref()?;
        let costs = self.priced_states(product);
        let (_, last) = costs.last()?;
        let totals = costs.iter().filter_map(|(_, state)| {
            Some(format!("{} a month {}", monthly(state.cost_per_day()?), self.when(product, state)))
        });
        let text = format!(
            "{}: {}.",
            totals.collect::<Vec<_>>().join(", and "),
            items(last.bill.as_ref()?, DAYS_PER_MONTH)
        );
        let cost = |is_today: bool| {
            costs.iter().find(|(_, state)| (self.when(product, state) == TODAY) == is_today)?.1.cost_per_day()
        };
        Some(PlanNote::Bill { text, before: cost(true), after: cost(false) })
    }

    fn when(&self, product: &Product, state: &ProductState) -> &'static str {
        match product.before(self.plan) {
            Some(before) if std::ptr::eq(before, state) => TODAY,
            _ if product.changed.is_some() => "after the change",
            _ => "at the target",
        }
    }

    /// The states before and after that have a bill, with the titles of their columns. A target that fails does not do its work,
    /// so its bill means nothing.
    fn priced_states<'p>(&self, product: &'p Product) -> Vec<(&'static str, &'p ProductState)> {
        let before = product.before(self.plan);
        let is_later = |state: &&ProductState| {
            state.support != Support::Unsupported && before.is_none_or(|own| !std::ptr::eq(own, *state))
        };
        let title = if before.is_some() { "after" } else { "a month" };
        let states = [
            before.map(|state| ("a month today", state)),
            product.after().filter(is_later).map(|state| (title, state)),
        ];
        states.into_iter().flatten().filter(|(_, state)| state.cost_per_day().is_some()).collect()
    }
}
