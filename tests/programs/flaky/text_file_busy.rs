// Two tests each write a script and run it; a child of one inherits the other's open file until its own exec, and
// meanwhile that script cannot be run (ETXTBSY). Report: mixelpixx/Konnect#630.
// With "fixed" nothing is spawned while a script is being written.
use std::os::unix::fs::PermissionsExt;
use std::process::{self, Command};
use std::sync::Mutex;
use std::{env, fs, io, thread};

static TURN: Mutex<()> = Mutex::new(());

fn write_and_run(name: &str, fixed: bool) -> io::Result<()> {
    let path = env::temp_dir().join(format!("script-{}-{}", process::id(), name));
    let _turn = fixed.then(|| TURN.lock().unwrap());
    fs::write(&path, "#!/bin/sh\nexit 0\n")?;
    fs::set_permissions(&path, fs::Permissions::from_mode(0o755))?;
    let status = Command::new(&path).status();
    fs::remove_file(&path)?;
    status.map(drop)
}

fn main() {
    let fixed = env::args().nth(1).as_deref() == Some("fixed");
    let tests = ["first", "second"].map(|name| thread::spawn(move || write_and_run(name, fixed)));
    for result in tests.map(|test| test.join().unwrap()) {
        if let Err(error) = result {
            eprintln!("the script did not run: {}", error);
            process::exit(1);
        }
    }
}
