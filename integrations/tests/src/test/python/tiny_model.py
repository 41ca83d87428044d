"""Writes a BERT model with random weights to the GGUF file given as the argument. Each letter is one token."""

import string
import sys

import gguf
import numpy as np

WIDTH, CONTEXT = 32, 2048
tokens = ["[PAD]", "[UNK]", "[CLS]", "[SEP]", "[MASK]", *(start + letter for start in ("\u2581", "") for letter in string.ascii_lowercase)]

writer = gguf.GGUFWriter(sys.argv[1], "bert")
writer.add_context_length(CONTEXT)
writer.add_embedding_length(WIDTH)
writer.add_feed_forward_length(WIDTH)
writer.add_block_count(1)
writer.add_head_count(1)
writer.add_layer_norm_eps(1e-12)
writer.add_causal_attention(False)
writer.add_pooling_type(gguf.PoolingType.MEAN)
writer.add_tokenizer_model("bert")
writer.add_token_type_count(2)
writer.add_token_list(tokens)
writer.add_token_types([gguf.TokenType.CONTROL if token.startswith("[") else gguf.TokenType.NORMAL for token in tokens])
writer.add_pad_token_id(0)
writer.add_unk_token_id(1)
writer.add_bos_token_id(2)
writer.add_sep_token_id(3)
writer.add_mask_token_id(4)

shapes = {"token_embd.weight": (len(tokens), WIDTH), "token_types.weight": (2, WIDTH), "position_embd.weight": (CONTEXT, WIDTH)}
for norm in ("token_embd_norm", "blk.0.attn_output_norm", "blk.0.layer_output_norm"):
    shapes |= {f"{norm}.weight": (WIDTH,), f"{norm}.bias": (WIDTH,)}
for layer in ("attn_q", "attn_k", "attn_v", "attn_output", "ffn_up", "ffn_down"):
    shapes |= {f"blk.0.{layer}.weight": (WIDTH, WIDTH), f"blk.0.{layer}.bias": (WIDTH,)}
random = np.random.default_rng(1)
for name, shape in shapes.items():
    writer.add_tensor(name, random.normal(size=shape).astype(np.float32))

writer.write_header_to_file()
writer.write_kv_data_to_file()
writer.write_tensors_to_file()
writer.close()
