// Echo: answers every request with the value that it carried.
mod node;
use node::{object, Node};

fn main() {
    let mut node = Node::new(());
    node.on("echo", |_, request| Ok(object! {"type": "echo_ok", "echo": &request.body["echo"]}));
    node.run();
}
