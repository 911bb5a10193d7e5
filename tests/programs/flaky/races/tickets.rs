// Two threads can draw the same ticket, because the load and the store are separate.
use std::sync::atomic::{AtomicU32, Ordering::SeqCst};

static NEXT: AtomicU32 = AtomicU32::new(0);

fn draw() -> u32 {
    let ticket = NEXT.load(SeqCst);
    NEXT.store(ticket + 1, SeqCst);
    ticket
}

fn main() {
    let other = std::thread::spawn(draw);
    assert_ne!(draw(), other.join().unwrap());
}
