"""The option --bug NAME of the nodes that are wrong on purpose."""
import argparse


def chosen_bug(*names):
    """The mistake that the command line asks for, or None."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--bug", choices=names)
    return parser.parse_args().bug
