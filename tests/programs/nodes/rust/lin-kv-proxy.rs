// Lin-kv by proxy: whatever clients ask is asked of the service lin-kv, once.
mod node;
use std::time::Duration;

use node::Node;

fn main() {
    let mut node = Node::new(());
    for kind in ["read", "write", "cas"] {
        node.on(kind, |node, request| node.rpc("lin-kv", request.body.clone(), Duration::from_secs(1)));
    }
    node.run();
}
