"""Agents that find each other's outcomes by what a problem means, in whatever words.

A small language model makes an embedding of each problem. It is downloaded once (23 MB).
"""

import numpy as np
from huggingface_hub import hf_hub_download
from numpy.typing import NDArray
from onnxruntime import InferenceSession
from tokenizers import Tokenizer

import ceiling

MODEL = "Xenova/all-MiniLM-L6-v2"

KNOWN = "find every invoice of the last quarter that was paid twice"
ASKED = [
    "which bills from last quarter did we pay two times?",
    "look for duplicate payments among the bills of the past three months",
    "write a unit test for the login form",
]


class Embedder:
    """The mean of what the model makes of each word."""

    def __init__(self) -> None:
        """Load the model."""
        self.tokenizer = Tokenizer.from_file(hf_hub_download(MODEL, "tokenizer.json")).compile()
        self.session = InferenceSession(hf_hub_download(MODEL, "onnx/model_quantized.onnx"))

    def __call__(self, text: str) -> NDArray[np.float32]:
        """Return the embedding of a text."""
        words = self.tokenizer.encode(text)
        mask = np.array([words.attention_mask])
        inputs = {"input_ids": np.array([words.ids]), "attention_mask": mask, "token_type_ids": 0 * mask}
        states: NDArray[np.float32] = self.session.run(None, inputs)[0][0]
        mean: NDArray[np.float32] = states[mask[0] == 1].mean(axis=0)
        return mean


def main() -> None:
    """Let one agent learn something, and others ask for it."""
    router = ceiling.OutcomeRouter(embed=Embedder(), similarity=0.7)
    router.emit("agent 47", KNOWN, "joined on amount and day", 0.9, {"table": "ledger"})
    for problem in ASKED:
        known = router.synthesize(problem)
        print(f"{problem}\n  {known['synthesis'] if known else 'nobody knows'}")


if __name__ == "__main__":
    main()
