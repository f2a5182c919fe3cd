//! The text encoding of the simulator in a page. The build script applies it.

/// Encodes four bytes as five characters from `#` to `w`, which is 6 % shorter than Base64. `~` stands for `<`, which
/// could end the element. A last group of `n` bytes has `n + 1` characters.
pub(crate) fn base85(bytes: &[u8]) -> String {
    let mut text = String::new();
    for group in bytes.chunks(4) {
        let mut padded = [0; 4];
        padded[..group.len()].copy_from_slice(group);
        let value = u32::from_be_bytes(padded);
        for power in (0..5).rev().take(group.len() + 1) {
            let digit = b'#' + (value / 85_u32.pow(power) % 85) as u8;
            text.push(if digit == b'<' { '~' } else { char::from(digit) });
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn base85_has_the_digits_of_each_group_and_shortens_the_last() {
        assert_eq!(base85(&(85_u32 * 85 + 25).to_be_bytes()), "##$#~");
        assert_eq!(base85(&u32::MAX.to_be_bytes()), "u:Y/#");
        let whole = base85(&[9, 8, 7, 6, 5, 4, 0, 0]);
        assert_eq!(base85(&[9, 8, 7, 6, 5, 4]), whole[..8]);
        assert_eq!(base85(&[]), "");
    }
}
