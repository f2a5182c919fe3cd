//! The released names that belong to other packages. A `surface.rs` omits them.

use coordination_ceiling::{plane, random};
use rand_chacha::rand_core::Rng;

/// The annotations also fail to compile if a path no longer names the type of `rand_chacha`.
#[test]
fn both_paths_of_the_generator_name_the_type_of_rand_chacha() {
    let address = random::Address { seed: 1, purpose: random::Purpose::Own, entity: 0, index: 0 };
    let hidden: random::ChaCha8Rng = address.generator();
    let documented: plane::ChaCha8Rng = address.generator();
    let generators: [rand_chacha::ChaCha8Rng; 2] = [hidden, documented];
    let [one, other] = generators.map(|mut generator| generator.next_u64());
    assert_eq!(one, other);
}
