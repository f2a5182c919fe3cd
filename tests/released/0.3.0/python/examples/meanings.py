"""Agents that find each other's outcomes by an embedding of the problem, and one match that is wrong.

A small language model computes an embedding of each problem. The model is downloaded once (23 MB).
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
    "show all invoices from last quarter that were paid two times",
    # This problem has another answer, but matches more closely than the paraphrase.
    "find every invoice of the first quarter that was paid twice",
    "write a unit test for the login form",
]


class Embedder:
    """Embeds a text as the mean of its token embeddings."""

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
    """Emit one outcome, and query it with a paraphrase, a near miss and an unrelated problem."""
    router = ceiling.VectorRouter(Embedder(), cosine=0.8, model=MODEL)
    router.emit("agent 47", KNOWN, "joined on amount and day", 0.9, {"table": "ledger"})
    for problem in ASKED:
        match = router.lookup(problem)
        print(f"{problem}\n  {match.adjustments if match else 'no match'}")
        if match:
            print(f"  from: {match.key}")


if __name__ == "__main__":
    main()
