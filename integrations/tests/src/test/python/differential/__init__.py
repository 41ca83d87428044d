"""Random requests in Qdrant's REST syntax, and the engines that test_differential.py compares."""
