//! Runs gyre from `cargo test`. The first test fails until the server is fixed.

#[test]
fn saved_failures() {
    gyre::replay("seeds", &[]);
}

#[test]
fn a_short_sweep() {
    gyre::sweep(&["default", "--seeds", "1-1", "--time-limit", "1"]);
}
