//! A workload for a seat reservation service: what its clients do, and what a correct service would answer.

use gyre::{object, Draw, Json, Workload};
use std::io::{BufRead, BufReader, ErrorKind, Write};
use std::{net::TcpStream, time::Duration};

fn generate(draw: &Draw) -> Json {
    object! {"f": draw.choice(&["hold", "release"]), "key": draw.integer(0..=2), "who": draw.choice(&["ann", "bob"])}
}

fn invoke(node: &str, op: &Json) -> gyre::Result {
    let mut stream = TcpStream::connect((node, 8000))?;
    stream.set_read_timeout(Some(Duration::from_secs(2)))?;
    let request = format!("POST /{}/{}/{} HTTP/1.0\r\n\r\n", op["f"].str(), op["key"], op["who"].str());
    stream.write_all(request.as_bytes())?;
    let mut status_line = String::new();
    BufReader::new(stream).read_line(&mut status_line)?;
    Ok(status_line.split(' ').nth(1).ok_or("no response")?.parse::<u16>()?.into())
}

/// The model of one key: who holds the seat.
fn step(holder: Json, op: &Json) -> (Json, Option<Json>) {
    match op["f"].str() {
        "hold" if holder.is_null() => (op["who"].clone(), Some(200.into())),
        "release" if holder == op["who"] => (Json::Null, Some(200.into())),
        _ => (holder, Some(409.into())),
    }
}

fn main() {
    Workload::new()
        .generate(generate)
        .invoke(invoke)
        // After any other error of invoke, the operation may or may not have taken effect.
        .definite(&[ErrorKind::ConnectionRefused])
        .step(Json::Null, step)
        .run()
}
