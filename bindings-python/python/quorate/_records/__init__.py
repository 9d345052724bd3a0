"""The settings, outputs and other records of the machines, in a module for each subject.

The Rust extension creates and reads their instances, and the public modules export them.
"""
