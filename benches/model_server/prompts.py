"""The address of the model server, and random prompts that share only their system message."""

import random

SERVER = "http://127.0.0.1:18080"
WORDS = (  # noqa: SIM905
    "order parcel late refund price blue table garden river train ticket window paper music city bread "
    "water light house market letter school winter summer road bridge stone green small large old new"
).split()


def messages(draws: random.Random, word_count: int) -> list[dict[str, str]]:
    """Return a chat with about `word_count` tokens that no other has."""
    text = " ".join(draws.choices(WORDS, k=word_count))
    return [{"role": "system", "content": "Help."}, {"role": "user", "content": text}]
