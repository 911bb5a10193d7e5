use gyre::{object, Draw, Fail, Json, Workload};
use std::io::{Read, Write};
use std::net::TcpStream;

fn generate(draw: &Draw) -> Json {
    object! {"f": draw.choice(&["earn", "spend"])}
}

fn invoke(node: &str, op: &Json) -> gyre::Result {
    let mut stream = TcpStream::connect((node, 8000))?;
    let request = format!("POST /{}/{} HTTP/1.0\r\n\r\n", op["f"].str(), op["key"].str());
    stream.write_all(request.as_bytes())?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    let (head, body) = response.split_once("\r\n\r\n").ok_or("no response")?;
    match head.split(' ').nth(1).ok_or("no status")?.parse::<u16>()? {
        status @ 500.. => Err(format!("HTTP {status}").into()),
        status @ 400.. => Err(Fail(format!("HTTP {status}")).into()),
        _ => Ok(body.parse()?),
    }
}

fn main() {
    Workload::new()
        .checker("serial", object! {"observe": vec!["balance"]})
        .generate(generate)
        .invoke(invoke)
        .run()
}
