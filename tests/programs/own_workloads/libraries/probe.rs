//! Uses every part of gyre.rs. See README.md.

use gyre::{object, Fail, Json, Unavailable, Violation, Workload};
use std::io::{self, ErrorKind};
use std::sync::atomic::{AtomicBool, Ordering};

fn step(state: Json, op: &Json) -> (Json, Option<Json>) {
    match op["f"].str() {
        "add" => (object! {"n": state["n"].int() + op["n"].int()}, Some(op["value"].clone())),
        "pick" => (state, Some(gyre::choose(&[10, 20]).into())),
        "lease" => (state, Some(gyre::elapsed(&op["since"], &op["time"], 1.0).into())),
        _ => (state, None),
    }
}

fn invoke(count: &mut i64, op: &Json) -> gyre::Result {
    match op["f"].str() {
        "fail" => Err(Fail("sold out".into()).into()),
        "unavailable" => Err(Unavailable("503".into()).into()),
        "refused" => Err(io::Error::from(ErrorKind::ConnectionRefused).into()),
        "lost" => Err("lost".into()),
        "garbled" => Err(String::from_utf8_lossy(b"garbled \xff").into_owned().into()),
        "hang" => loop {
            std::thread::park();
        },
        "count" => {
            *count += 1;
            Ok((*count).into())
        }
        _ => Ok(op["values"][0].clone()),
    }
}

fn main() {
    let words: Vec<String> = std::env::args().skip(1).collect();
    match &words.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["sweep", options @ ..] => return gyre::sweep(options),
        ["replay", path, options @ ..] => return gyre::replay(path, options),
        _ => {}
    }
    let has_tried = AtomicBool::new(false);
    Workload::new()
        .generate(|draw| {
            object! {"f": draw.choice(&["a", "b"]), "n": draw.integer(3..=7), "id": draw.index, "prior": draw.earlier("a")}
        })
        .setup(move |_| if has_tried.swap(true, Ordering::Relaxed) { Ok(()) } else { Err("not yet".into()) })
        .connect(|node| {
            let mut count = 0;
            Ok((node != "down").then(|| move |_: &str, op: &Json| invoke(&mut count, op)).ok_or("no greeting")?)
        })
        .definite(&[ErrorKind::ConnectionRefused])
        .nodes(&["up"])
        .step(object! {"n": 0}, step)
        .timed()
        .keep_clients()
        .check(|history| if history[0]["f"] == "bad" { Err(Violation::new("bad", &[&history[0]])) } else { Ok(()) })
        .final_ops(vec![object! {"f": "total"}])
        .check_final(|history, op| if op["result"] == history.len() { Ok(()) } else { Err(Violation::new("wrong total", &[])) })
        .checker("set", object! {"strict": true})
        .run()
}
