"""The program behind testnet/run and shoal-testnet. It uses only the standard library.

A cluster has no supervisor. It is a directory and some processes, which each command finds again.
"""
