//! A property of ticket_node.py, and the draws that probe.rs lacks. See README.md.

use gyre::{object, Draw, Json, Violation, Workload};
use std::collections::HashMap;

fn generate(draw: &Draw) -> Json {
    gyre::label("drawn");
    object! {
        "flag": draw.boolean(),
        "f": draw.weighted(&[(9, "usual"), (0, "never"), (1, "rare")]),
        "digits": draw.list(1..=3, || draw.integer(0..=9)),
        "text": draw.text(8),
    }
}

fn check_events(events: &[Json]) -> Result<(), Violation> {
    let mut claims = HashMap::new();
    for event in events.iter().filter(|event| event["body"]["type"] == "claim") {
        gyre::label("a ticket is claimed");
        if let Some(first) = claims.insert((event["from"].str(), event["to"].str(), event["body"]["ticket"].int()), event) {
            return Err(Violation::new("a ticket is claimed twice", &[first, event]));
        }
    }
    Ok(())
}

fn main() {
    Workload::new()
        .generate(generate)
        .check_events(check_events)
        .event_kinds(&["send"])
        .event_services(&["n0", "n1"])
        .required_labels(&["a ticket is claimed"])
        .run()
}
