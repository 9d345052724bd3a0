"""Generated from simulator/src/drills/defaults.rs by `cargo xtask gen`. Do not edit."""

# fmt: off
# ruff: noqa: E501, RUF100

STORM_SEEDS = 1000
COMMAND_STORM_SEEDS = 100
STORM_JOBS = 8
