// Broadcast: flood with acknowledgement and retry.
//
// A value goes on to every neighbour but the one it came from, and again and again until that
// neighbour has acknowledged it. Lost messages and partitions can delay a value, but not lose it.
mod node;
use std::collections::BTreeSet;
use std::time::Duration;

use node::{object, Json, Node, Turn};

const RETRY_INTERVAL: Duration = Duration::from_millis(500);

#[derive(Default)]
struct Broadcast {
    neighbours: Vec<String>,
    values: BTreeSet<Json>,
    unacknowledged: BTreeSet<(String, Json)>,
}

fn learn(node: &mut Turn<Broadcast>, value: &Json, sender: &str) {
    if !node.state.values.insert(value.clone()) {
        return; // It is already on its way.
    }
    for neighbour in node.state.neighbours.clone() {
        if neighbour != sender {
            node.state.unacknowledged.insert((neighbour.clone(), value.clone()));
            pass_on(node, neighbour, value.clone());
        }
    }
}

fn pass_on(node: &mut Turn<Broadcast>, neighbour: String, value: Json) {
    let body = object! {"type": "broadcast", "message": &value};
    node.call(&neighbour.clone(), body, move |node, _| {
        node.state.unacknowledged.remove(&(neighbour, value));
    });
}

fn main() {
    let mut node = Node::new(Broadcast::default());
    node.on("topology", |node, request| {
        let neighbours = request.body["topology"][node.id.as_str()].array()?;
        node.state.neighbours = neighbours.iter().map(|name| Ok(name.text()?.to_string())).collect::<Result<_, _>>()?;
        Ok(object! {"type": "topology_ok"})
    });
    node.on("broadcast", |node, request| {
        learn(node, &request.body["message"], &request.src);
        Ok(object! {"type": "broadcast_ok"})
    });
    node.on("read", |node, _| Ok(object! {"type": "read_ok", "messages": node.state.values.iter().collect::<Json>()}));
    node.every(RETRY_INTERVAL, |node| {
        for (neighbour, value) in node.state.unacknowledged.clone() {
            pass_on(node, neighbour, value);
        }
    });
    node.run();
}
