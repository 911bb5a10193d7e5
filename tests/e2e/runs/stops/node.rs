// An echo node with a pool of worker threads. The argument names a flaw that shows at the fifth request.
use std::io::BufRead;
use std::sync::{mpsc, Arc, Mutex};
use std::thread;
use std::time::Duration;

static SERVED: Mutex<Vec<u64>> = Mutex::new(Vec::new());

fn has_flaw(name: &str) -> bool {
    std::env::args().nth(1).as_deref() == Some(name)
}

fn field<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    let rest = &line[line.find(&format!("\"{}\":", name))? + name.len() + 3..];
    let end = if rest.starts_with('"') { rest[1..].find('"')? + 2 } else { rest.find([',', '}'])? };
    Some(&rest[..end])
}

fn position(served: &[u64], id: u64) -> usize {
    let advances = !has_flaw("loop") || served.len() != 5;
    let mut at = 0;
    while served[at] != id { // the loop line
        if advances { // the loop line
            at += 1;
        }
    }
    at
}

fn handle(line: &str) {
    let get = |name| field(line, name).unwrap();
    let mut body = "\"type\":\"init_ok\"".to_string();
    if get("type") == "\"echo\"" {
        let id = get("msg_id").parse().unwrap();
        let mut served = SERVED.lock().unwrap();
        served.push(id);
        if has_flaw("deadlock") && served.len() == 5 {
            eprintln!("served {}", SERVED.lock().unwrap().len()); // the deadlock line
        }
        body = format!("\"type\":\"echo_ok\",\"echo\":{},\"position\":{}", get("echo"), position(&served, id));
    }
    let route = format!("\"src\":{},\"dest\":{}", get("dest"), get("src"));
    println!("{{{},\"body\":{{{},\"in_reply_to\":{}}}}}", route, body, get("msg_id"));
}

fn main() {
    let (sender, receiver) = mpsc::channel::<String>();
    let receiver = Arc::new(Mutex::new(receiver));
    for _ in 0..3 {
        let receiver = Arc::clone(&receiver);
        thread::spawn(move || loop {
            let line = receiver.lock().unwrap().recv().unwrap();
            handle(&line);
        });
    }
    let requests = sender.clone();
    thread::spawn(move || {
        for (count, line) in std::io::stdin().lock().lines().map_while(Result::ok).enumerate() {
            if has_flaw("dead") && count == 5 {
                eprintln!("trace {}", field(&line, "trace").unwrap()); // the dead line
            }
            requests.send(line).unwrap();
        }
    });
    loop {
        thread::sleep(Duration::from_millis(100));
    }
}
