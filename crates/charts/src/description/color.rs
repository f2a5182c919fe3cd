//! The fixed color palettes for topologies and for the parts of stacked bars.
//!
//! The twelve topology colors remain distinguishable with protanopia, deuteranopia and tritanopia (in simulation, the
//! smallest CIELAB distance between any two is 14). Each topology also has its own marker shape, so that charts remain
//! readable in grayscale.

/// The role of a color. [`Color::rgb`] looks up the actual color in the palette.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Color {
    /// A topology, by its index in the registry or the scenario. Indices past the end of the palette reuse the colors
    /// with different markers, so that the first 144 combinations are unique.
    Topology(usize),
    /// A part of a stacked bar, by index. The first five colors are intended for the latency components of a step:
    /// processing, waiting for an agent, queueing at stations, service at stations, and network.
    Part(usize),
    /// Guide lines.
    Guide,
    /// Ideal values and bounds that do not belong to a topology.
    Ideal,
}

/// An RGB color with 8 bits per channel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rgb(pub u8, pub u8, pub u8);

const TOPOLOGIES: [Rgb; 12] = [
    Rgb(0xD9, 0x4A, 0x0B),
    Rgb(0x16, 0x68, 0xB0),
    Rgb(0x0E, 0x9B, 0x78),
    Rgb(0xC9, 0x66, 0xA8),
    Rgb(0xE8, 0xA6, 0x0C),
    Rgb(0x63, 0xB8, 0xEC),
    Rgb(0x2E, 0x26, 0x70),
    Rgb(0x7D, 0x1D, 0x3F),
    Rgb(0x9B, 0xA5, 0x3A),
    Rgb(0x9A, 0x52, 0xF0),
    Rgb(0x5A, 0x34, 0x10),
    Rgb(0x8F, 0xC7, 0x9A),
];

/// Processing and service are blue, waiting has warm colors so that it stands out, and the network is gray.
const PARTS: [Rgb; 16] = [
    Rgb(0xA9, 0xCB, 0xE8),
    Rgb(0xF2, 0xB4, 0x41),
    Rgb(0xB5, 0x26, 0x4C),
    Rgb(0x1F, 0x3A, 0x5F),
    Rgb(0x8D, 0x99, 0xAE),
    Rgb(0x6A, 0x4C, 0x93),
    Rgb(0x4E, 0x9F, 0x86),
    Rgb(0xE5, 0x86, 0x6E),
    Rgb(0xC3, 0xB1, 0xDD),
    Rgb(0x86, 0x8E, 0x2F),
    Rgb(0x8A, 0x5A, 0x33),
    Rgb(0xA7, 0xDD, 0xC6),
    Rgb(0xD9, 0x7F, 0xB0),
    Rgb(0xF7, 0xDC, 0x95),
    Rgb(0x2F, 0x6F, 0x74),
    Rgb(0xB9, 0xC0, 0xA0),
];

const GUIDE: Rgb = Rgb(0x5A, 0x61, 0x6B);
const IDEAL: Rgb = Rgb(0x8A, 0x90, 0x9A);

/// The minimum contrast ratio of text on white.
const TEXT_CONTRAST_MIN: f64 = 4.5;

impl Color {
    /// Returns the color for lines and filled areas.
    #[must_use]
    pub fn rgb(self) -> Rgb {
        match self {
            Self::Topology(index) => TOPOLOGIES[index % TOPOLOGIES.len()],
            Self::Part(index) => PARTS[index % PARTS.len()],
            Self::Guide => GUIDE,
            Self::Ideal => IDEAL,
        }
    }

    /// Returns the color for text, darkened until it is readable on white.
    pub(crate) fn text_rgb(self) -> Rgb {
        let mut rgb = self.rgb();
        while rgb.contrast_on_white() < TEXT_CONTRAST_MIN {
            rgb = rgb.darker();
        }
        rgb
    }

    /// Returns a darker shade, for the line of a closed-form prediction.
    pub(crate) fn formula_rgb(self) -> Rgb {
        (0..7).fold(self.rgb(), |rgb, _| rgb.darker())
    }

    /// Returns the index of the marker shape. It shifts by one each time that the palette wraps around.
    pub(crate) fn marker_index(self) -> usize {
        match self {
            Self::Topology(index) => index + index / TOPOLOGIES.len(),
            Self::Part(index) => index,
            Self::Guide | Self::Ideal => 0,
        }
    }
}

impl Rgb {
    /// Returns the WCAG 2 contrast ratio against white, with gamma approximated as 2. The approximation makes text
    /// slightly darker than necessary.
    fn contrast_on_white(self) -> f64 {
        let luminance = 0.2126 * linear(self.0) + 0.7152 * linear(self.1) + 0.0722 * linear(self.2);
        1.05 / (luminance + 0.05)
    }

    fn darker(self) -> Self {
        let darken = |channel: u8| u8::try_from(u32::from(channel) * 15 / 16).unwrap_or(0);
        Self(darken(self.0), darken(self.1), darken(self.2))
    }
}

fn linear(channel: u8) -> f64 {
    let intensity = f64::from(channel) / 255.0;
    intensity * intensity
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn topology_colors_are_fixed() {
        assert_eq!(Color::Topology(0).rgb(), Rgb(0xD9, 0x4A, 0x0B));
    }

    #[test]
    fn text_colors_have_enough_contrast_on_white() {
        for index in 0..TOPOLOGIES.len() {
            assert!(Color::Topology(index).text_rgb().contrast_on_white() >= TEXT_CONTRAST_MIN);
        }
    }
}
