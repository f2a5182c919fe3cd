/**
 * The text encoding of the simulator, which is 6 % shorter than Base64. Four bytes become five characters from `#` to `w`.
 * `~` stands for `<`, which could end an element, and `|` for the backslash. The length of an xz file is a multiple of four.
 */

const FIRST_CODE = 35;

export function toBase85(bytes: Uint8Array): string {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const digits = new Uint8Array((bytes.length / 4) * 5);
  for (let group = 0; 4 * group < bytes.length; group += 1) {
    let value = words.getUint32(4 * group);
    for (let digit = 4; digit >= 0; digit -= 1) {
      digits[5 * group + digit] = FIRST_CODE + (value % 85);
      value = Math.floor(value / 85);
    }
  }
  return new TextDecoder().decode(digits).replaceAll("<", "~").replaceAll("\\", "|");
}

export function fromBase85(text: string): Uint8Array {
  const digits = text.replaceAll("~", "<").replaceAll("|", "\\");
  const words = new DataView(new ArrayBuffer((digits.length / 5) * 4));
  for (let at = 0; at < digits.length; at += 5) {
    let value = 0;
    for (let digit = at; digit < at + 5; digit += 1) value = 85 * value + digits.charCodeAt(digit) - FIRST_CODE;
    words.setUint32((at / 5) * 4, value);
  }
  return new Uint8Array(words.buffer);
}
