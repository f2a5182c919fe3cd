//! A serde deserializer that produces placeholder values.
//!
//! When a required value is missing or invalid, a placeholder lets decoding continue to the next error. A type may
//! reject a placeholder, so several are tried in turn. Placeholders are only used after an error has been reported, so
//! they never reach a simulation.

use std::cell::RefCell;

use serde::de::value::StrDeserializer;
use serde::de::{
    DeserializeSeed, Deserializer, EnumAccess, Expected, IntoDeserializer, MapAccess, SeqAccess,
};
use serde::de::{VariantAccess, Visitor};
use serde::forward_to_deserialize_any;

use super::messages;
use super::recovery::{Recovery, Slot};
use super::rejection::Rejection;

/// The placeholders, in the order they are tried. They cover names, quantities of each dimension, numbers and booleans.
const PLACEHOLDERS: [Scalar; 14] = [
    Scalar::Text("a"),
    Scalar::Integer(1),
    Scalar::Text("1 s"),
    Scalar::Text("1 B"),
    Scalar::Text("1 /s"),
    Scalar::Text("1 B/s"),
    Scalar::Text("50 %"),
    Scalar::Text("1"),
    Scalar::Text(""),
    Scalar::Float(0.5),
    Scalar::Boolean(false),
    Scalar::Integer(2),
    Scalar::Integer(0),
    Scalar::Integer(100),
];

/// The number of placeholders to try for one slot.
pub(super) const COUNT: usize = PLACEHOLDERS.len();

#[derive(Debug, Clone, Copy)]
enum Scalar {
    Text(&'static str),
    Integer(u64),
    Float(f64),
    Boolean(bool),
}

/// Deserializes the current placeholder for one slot.
pub(super) struct Placeholder<'t> {
    recovery: &'t RefCell<Recovery>,
    slot: Slot,
    number: usize,
}

impl<'t> Placeholder<'t> {
    pub(super) fn new(recovery: &'t RefCell<Recovery>, slot: Slot) -> Self {
        let number = recovery.borrow().placeholder_index(&slot);
        Self { recovery, slot, number }
    }

    /// Produces a placeholder. If the type rejects it, the next pass tries the next one.
    pub(super) fn read<'de, S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Rejection> {
        let (recovery, slot) = (self.recovery, self.slot.clone());
        seed.deserialize(self).map_err(|rejection| {
            recovery.borrow_mut().reject_placeholder(&slot, &rejection);
            Rejection::Recorded
        })
    }

    /// Records an example value for the hint of the missing-key error.
    fn note_expected(&self, example: impl FnOnce() -> Option<String>) {
        self.recovery.borrow_mut().note_expected(&self.slot, example);
    }

    fn below(&self, key: &'static str) -> Self {
        Self::new(self.recovery, self.slot.below(key))
    }

    /// A table with the keys that earlier passes found to be required.
    fn into_table(self) -> PlaceholderTable<'t> {
        let keys = self.recovery.borrow().placeholder_keys(&self.slot);
        PlaceholderTable { placeholder: self, keys: keys.into_iter(), next: None }
    }
}

impl<'de> Deserializer<'de> for Placeholder<'_> {
    type Error = Rejection;

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        self.note_expected(|| messages::example(&(&visitor as &dyn Expected).to_string()));
        match PLACEHOLDERS.get(self.number) {
            Some(Scalar::Text(text)) => visitor.visit_str(text),
            Some(Scalar::Integer(integer)) => visitor.visit_u64(*integer),
            Some(Scalar::Float(float)) => visitor.visit_f64(*float),
            Some(Scalar::Boolean(boolean)) => visitor.visit_bool(*boolean),
            None => Err(Rejection::Consequence),
        }
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        visitor.visit_none()
    }

    fn deserialize_newtype_struct<V>(self, _name: &'static str, visitor: V) -> Result<V::Value, Rejection>
    where
        V: Visitor<'de>,
    {
        visitor.visit_newtype_struct(self)
    }

    /// Tries an empty list first, then lists of one and two elements.
    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        let length_left = self.number.min(2);
        visitor.visit_seq(PlaceholderList { placeholder: self, length_left })
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, Rejection> {
        visitor.visit_seq(PlaceholderList { placeholder: self, length_left: length })
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Rejection> {
        visitor.visit_map(self.into_table())
    }

    fn deserialize_struct<V>(
        self,
        _name: &'static str,
        _fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Rejection>
    where
        V: Visitor<'de>,
    {
        visitor.visit_map(self.into_table())
    }

    fn deserialize_enum<V>(
        self,
        _name: &'static str,
        variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Rejection>
    where
        V: Visitor<'de>,
    {
        self.recovery.borrow_mut().note_variants(&self.slot, variants);
        self.note_expected(|| variants.first().map(|variant| format!("{{ {variant} = {{}} }}")));
        let variant = variants.get(self.number % variants.len().max(1)).ok_or(Rejection::Consequence)?;
        visitor.visit_enum(PlaceholderVariant { placeholder: self, variant })
    }

    forward_to_deserialize_any! {
        bool i8 i16 i32 i64 i128 u8 u16 u32 u64 u128 f32 f64 char str string bytes byte_buf unit
        unit_struct tuple_struct identifier ignored_any
    }
}

struct PlaceholderTable<'t> {
    placeholder: Placeholder<'t>,
    keys: std::vec::IntoIter<&'static str>,
    next: Option<&'static str>,
}

impl<'de> MapAccess<'de> for PlaceholderTable<'_> {
    type Error = Rejection;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Rejection> {
        self.next = self.keys.next();
        let key = |key: &'static str| -> StrDeserializer<'static, Rejection> { key.into_deserializer() };
        self.next.map(|next| seed.deserialize(key(next))).transpose()
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Rejection> {
        let key = self.next.take().ok_or(Rejection::Consequence)?;
        self.placeholder.below(key).read(seed)
    }
}

struct PlaceholderList<'t> {
    placeholder: Placeholder<'t>,
    length_left: usize,
}

impl<'de> SeqAccess<'de> for PlaceholderList<'_> {
    type Error = Rejection;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Rejection> {
        if self.length_left == 0 {
            return Ok(None);
        }
        self.length_left -= 1;
        self.placeholder.below("element").read(seed).map(Some)
    }
}

struct PlaceholderVariant<'t> {
    placeholder: Placeholder<'t>,
    variant: &'static str,
}

impl<'de, 't> EnumAccess<'de> for PlaceholderVariant<'t> {
    type Error = Rejection;
    type Variant = Placeholder<'t>;

    fn variant_seed<V: DeserializeSeed<'de>>(
        self,
        seed: V,
    ) -> Result<(V::Value, Placeholder<'t>), Rejection> {
        let key: StrDeserializer<'_, Rejection> = self.variant.into_deserializer();
        Ok((seed.deserialize(key)?, self.placeholder.below(self.variant)))
    }
}

impl<'de> VariantAccess<'de> for Placeholder<'_> {
    type Error = Rejection;

    fn unit_variant(self) -> Result<(), Rejection> {
        Ok(())
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, Rejection> {
        self.read(seed)
    }

    fn tuple_variant<V: Visitor<'de>>(self, length: usize, visitor: V) -> Result<V::Value, Rejection> {
        self.deserialize_tuple(length, visitor)
    }

    /// Records missing fields under the variant's slot, not the enum's.
    fn struct_variant<V: Visitor<'de>>(
        self,
        fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Rejection> {
        let (recovery, slot) = (self.recovery, self.slot.clone());
        self.deserialize_struct("", fields, visitor).map_err(|rejection| {
            recovery.borrow_mut().reject_placeholder(&slot, &rejection);
            Rejection::Recorded
        })
    }
}
