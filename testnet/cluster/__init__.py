"""The program behind testnet/run. It uses only the standard library.

A cluster has no supervisor. It is a directory and some processes, which each command finds again.
"""
