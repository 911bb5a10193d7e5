// A g-set of one node, with a thread for each request. Without an argument, nothing guards a whole update.
use std::io::BufRead;
use std::sync::Mutex;

static UPDATE: Mutex<()> = Mutex::new(());
static ELEMENTS: Mutex<Vec<String>> = Mutex::new(Vec::new());

fn field<'a>(line: &'a str, name: &str) -> &'a str {
    let rest = line.split_once(&format!("\"{name}\":")).unwrap().1;
    rest.split([',', '}']).next().unwrap().trim_matches(['"', ' '].as_slice())
}

fn add(element: &str) {
    let _guard = std::env::args().nth(1).map(|_| UPDATE.lock().unwrap());
    let mut elements = ELEMENTS.lock().unwrap().clone(); // race
    elements.push(element.to_string()); // race
    *ELEMENTS.lock().unwrap() = elements; // race
}

fn handle(line: &str) {
    let kind = field(line, "type");
    let mut value = String::new();
    match kind {
        "add" => add(field(line, "element")),
        "read" => value = format!(r#","value":[{}]"#, ELEMENTS.lock().unwrap().join(",")),
        _ => {}
    }
    let (node, client, id) = (field(line, "dest"), field(line, "src"), field(line, "msg_id"));
    println!(r#"{{"src":"{node}","dest":"{client}","body":{{"type":"{kind}_ok","in_reply_to":{id}{value}}}}}"#);
}

fn main() {
    for line in std::io::stdin().lock().lines() {
        std::thread::spawn(move || handle(&line.unwrap()));
    }
}
