//! Classes of agents that differ in speed. An agent's inbox and model slot are stations, and are not defined here.

/// A class of agents with the same speed.
#[derive(Clone, Debug, PartialEq)]
pub struct AgentClass {
    /// The weight of the class. It gets this weight ÷ the sum of all weights as its fraction of the agents.
    pub share: f64,
    /// The seconds of nominal work that an agent of this class does in one second.
    pub speed: f64,
}

impl AgentClass {
    /// Assigns `agent_count` agents to the classes and returns the speed of each agent. The result is empty if there
    /// are no classes.
    ///
    /// For every n, each class has its fraction of the first n agents, to within one agent. Adding agents therefore
    /// does not change the classes of the existing ones.
    pub fn deal(classes: &[AgentClass], agent_count: u32) -> Vec<f64> {
        if classes.is_empty() {
            return Vec::new();
        }
        let total: f64 = classes.iter().map(|class| class.share).sum();
        let mut assigned_counts = vec![0.0_f64; classes.len()];
        (1..=agent_count)
            .map(|count| {
                let deficit =
                    |index: usize| classes[index].share / total * f64::from(count) - assigned_counts[index];
                // Pick the class that is furthest below its target, or the first such class on a tie.
                let neediest = (0..classes.len()).rev().max_by(|a, b| deficit(*a).total_cmp(&deficit(*b)));
                let index = neediest.expect("the list of classes is not empty");
                assigned_counts[index] += 1.0;
                classes[index].speed
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_prefix_of_the_agents_matches_the_class_weights() {
        let classes = [AgentClass { share: 0.25, speed: 2.0 }, AgentClass { share: 0.75, speed: 1.0 }];
        let speeds = AgentClass::deal(&classes, 100);
        for count in 1..=100 {
            let fast = speeds[..count].iter().filter(|speed| **speed == 2.0).count() as f64;
            assert!((fast - 0.25 * count as f64).abs() <= 1.0);
        }
        assert_eq!(AgentClass::deal(&classes, 40), speeds[..40].to_vec());
    }

    #[test]
    fn no_classes_give_an_empty_list_of_speeds() {
        assert_eq!(AgentClass::deal(&[], 3), [0.0; 0]);
    }
}
