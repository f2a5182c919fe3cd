"""The reference of scenario keys, docs/reference/keys.md."""
