"""Writes a model with random weights and one token for each byte, which llama.cpp can serve."""

import sys

import gguf
import numpy

WIDTH, INNER, HEADS = 64, 128, 4
tokens = [b"<unk>", b"<s>", b"</s>"] + [b"<0x%02X>" % byte for byte in range(256)]
dice = numpy.random.default_rng(int(sys.argv[2]))

model = gguf.GGUFWriter(sys.argv[1], "llama")
model.add_context_length(32768)
model.add_embedding_length(WIDTH)
model.add_block_count(1)
model.add_feed_forward_length(INNER)
model.add_head_count(HEADS)
model.add_layer_norm_rms_eps(1e-5)
model.add_tokenizer_model("llama")
model.add_token_list(tokens)
model.add_token_scores([0.0] * len(tokens))
model.add_token_types([2, 3, 3] + [6] * 256)

shapes = {"token_embd": (len(tokens), WIDTH), "output": (len(tokens), WIDTH), "output_norm": WIDTH}
shapes |= {f"blk.0.attn_{name}": (WIDTH, WIDTH) for name in ("q", "k", "v", "output")}
shapes |= {"blk.0.attn_norm": WIDTH, "blk.0.ffn_norm": WIDTH, "blk.0.ffn_down": (WIDTH, INNER)}
shapes |= {"blk.0.ffn_gate": (INNER, WIDTH), "blk.0.ffn_up": (INNER, WIDTH)}
for name, shape in shapes.items():
    model.add_tensor(f"{name}.weight", dice.normal(0, 0.02, shape).astype(numpy.float32))
model.write_header_to_file()
model.write_kv_data_to_file()
model.write_tensors_to_file()
model.close()
