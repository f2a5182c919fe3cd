"""Parses the option `--seeds`."""


def seed_list(text: str) -> list[int]:
    """Parse a list such as 1-200,305."""
    ranges = [part.split("-") for part in text.split(",")]
    return [seed for ends in ranges for seed in range(int(ends[0]), int(ends[-1]) + 1)]
