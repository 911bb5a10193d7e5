"""Aliases are resolved in the order of a set of strings, which depends on the seed of the hash function.

Report: itkach/slob#50, where one run in five to seven failed. With "fixed" they are sorted.
"""

import sys

# All aliases point to the same entry, but one alias also has a fragment.
FRAGMENTS = {"a": "", "b": "", "c": "", "d": "", "e": "", "f": "part"}


def first_fragment(aliases: set[str], fixed: bool) -> str:
    resolved = [FRAGMENTS[alias] for alias in (sorted(aliases) if fixed else aliases)]
    return resolved[0]


if __name__ == "__main__":
    fragment = first_fragment(set(FRAGMENTS), sys.argv[1:] == ["fixed"])
    if fragment:
        sys.exit(f"the first match has the fragment {fragment!r}")
