//! A node's side of the protocol: messages in and out, requests to others, timers. Copy it beside your program.
//!
//!     mod node;
//!     use node::{object, Node};
//!
//!     fn main() {
//!         let mut node = Node::new(());  // what handlers share is in there: node.state
//!         node.on("echo", |_, request| Ok(object! {"type": "echo_ok", "echo": &request.body["echo"]}));
//!         node.run();
//!     }
//!
//! Handlers, callbacks and timers run one at a time. While one of them waits in node.rpc(), others run: what it knew
//! before the call may have changed after it, so the compiler lets no reference to the state live that long.
#![allow(dead_code)]

use std::collections::{BTreeMap, HashMap};
use std::fmt::{self, Display, Write as _};
use std::io::{self, BufRead, Write as _};
use std::ops::{Deref, DerefMut, Index};
use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::time::{Duration, Instant};
use std::{panic, process, thread};

pub struct Message {
    pub src: String,
    pub dest: String,
    pub body: Json,
}

/// An error as the protocol has it. A handler that returns it answers with it.
#[derive(Clone, Debug)]
pub struct RpcError {
    pub code: i64,
    pub text: String,
}

impl RpcError {
    pub fn new(code: i64, text: impl Into<String>) -> RpcError {
        RpcError { code, text: text.into() }
    }
}

type Handler<S> = Box<dyn Fn(&mut Turn<S>, &Message) -> Result<Json, RpcError> + Send + Sync>;
type Callback<S> = Box<dyn FnOnce(&mut Turn<S>, Json) + Send>;
type Action<S> = Box<dyn Fn(&mut Turn<S>) + Send + Sync>;

pub struct Node<S> {
    state: S,
    handlers: HashMap<String, Handler<S>>,
    timers: Vec<(Duration, Action<S>)>,
}

impl<S: Send + 'static> Node<S> {
    pub fn new(state: S) -> Node<S> {
        Node { state, handlers: HashMap::new(), timers: Vec::new() }
    }

    /// Sets the handler of a type of message. It returns the reply's body, or `Json::Null` to reply later or never.
    pub fn on(
        &mut self,
        kind: &str,
        handler: impl Fn(&mut Turn<S>, &Message) -> Result<Json, RpcError> + Send + Sync + 'static,
    ) {
        self.handlers.insert(kind.to_string(), Box::new(handler));
    }

    /// Does something again and again, from init on.
    pub fn every(&mut self, interval: Duration, action: impl Fn(&mut Turn<S>) + Send + Sync + 'static) {
        self.timers.push((interval, Box::new(action)));
    }

    /// Handles messages until there are no more.
    pub fn run(self) {
        let hook = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            hook(info);
            process::exit(101); // whichever thread it was
        }));
        let shared = Arc::new(Shared {
            known: Mutex::new(Known {
                id: String::new(),
                peers: Vec::new(),
                state: self.state,
                callbacks: HashMap::new(),
                replies: HashMap::new(),
                last_msg_id: 0,
                readers: 1,
                idle_readers: 1,
            }),
            changed: Condvar::new(),
            handlers: self.handlers,
            timers: self.timers,
        });
        read(&shared);
        let known = shared.known.lock().unwrap();
        drop(shared.changed.wait_while(known, |known| known.readers > 0).unwrap());
    }
}

struct Shared<S> {
    known: Mutex<Known<S>>,
    changed: Condvar, // A reply came, or a reader ended.
    handlers: HashMap<String, Handler<S>>,
    timers: Vec<(Duration, Action<S>)>,
}

/// What handlers find in `node`, beside its functions.
pub struct Known<S> {
    pub id: String,
    pub peers: Vec<String>, // The other nodes.
    pub state: S,
    callbacks: HashMap<i64, Callback<S>>, // By msg_id, as are the replies that nobody has taken yet.
    replies: HashMap<i64, Json>,
    last_msg_id: i64,
    readers: usize,
    idle_readers: usize, // Those that handle nothing.
}

/// The right to handle something: a message, a callback or a timer. One thread has it at a time.
pub struct Turn<'a, S> {
    shared: &'a Arc<Shared<S>>,
    known: Option<MutexGuard<'a, Known<S>>>, // None only within rpc and sleep.
}

impl<S> Deref for Turn<'_, S> {
    type Target = Known<S>;
    fn deref(&self) -> &Known<S> {
        self.known.as_ref().unwrap()
    }
}

impl<S> DerefMut for Turn<'_, S> {
    fn deref_mut(&mut self) -> &mut Known<S> {
        self.known.as_mut().unwrap()
    }
}

impl<S: Send + 'static> Turn<'_, S> {
    pub fn send(&self, dest: &str, body: Json) {
        let line = object! {"src": self.id.as_str(), "dest": dest, "body": body}.to_string() + "\n";
        let mut out = io::stdout().lock();
        out.write_all(line.as_bytes()).and_then(|()| out.flush()).expect("stdout is open");
    }

    pub fn reply(&self, request: &Message, body: Json) {
        self.send(&request.src, body.with("in_reply_to", &request.body["msg_id"]));
    }

    /// Sends a request. The callback gets the reply's body, or is never called: messages get lost.
    pub fn call(&mut self, dest: &str, body: Json, callback: impl FnOnce(&mut Turn<S>, Json) + Send + 'static) -> i64 {
        self.last_msg_id += 1;
        let msg_id = self.last_msg_id;
        self.callbacks.insert(msg_id, Box::new(callback));
        self.send(dest, body.with("msg_id", msg_id));
        msg_id
    }

    /// Sends a request to a node or a service, waits, and returns the reply's body. Code 0 of an error means that no
    /// reply came in time, and that the request may have been carried out all the same.
    pub fn rpc(&mut self, dest: &str, body: Json, timeout: Duration) -> Result<Json, RpcError> {
        let msg_id = self.call(dest, body, |turn, reply| {
            if let Ok(msg_id) = reply["in_reply_to"].integer() {
                turn.replies.insert(msg_id, reply);
            }
            turn.shared.changed.notify_all();
        });
        self.wait(timeout, |known| known.replies.contains_key(&msg_id));
        self.callbacks.remove(&msg_id);
        match self.replies.remove(&msg_id) {
            Some(reply) if reply["type"] == Json::from("error") => {
                Err(RpcError::new(reply["code"].integer()?, reply["text"].text().unwrap_or_default()))
            }
            Some(reply) => Ok(reply),
            None => Err(RpcError::new(0, format!("{dest} did not answer in time"))),
        }
    }

    /// Waits while others run, as rpc does; in thread::sleep all would wait.
    pub fn sleep(&mut self, time: Duration) {
        self.wait(time, |_| false);
    }

    fn wait(&mut self, timeout: Duration, ready: impl Fn(&Known<S>) -> bool) {
        if self.idle_readers == 0 {
            self.readers += 1;
            self.idle_readers += 1;
            let shared = Arc::clone(self.shared);
            thread::spawn(move || read(&shared));
        }
        let end = Instant::now() + timeout;
        while !ready(self) {
            let left = end.saturating_duration_since(Instant::now());
            if left.is_zero() {
                break;
            }
            let known = self.known.take().unwrap();
            self.known = Some(self.shared.changed.wait_timeout(known, left).unwrap().0);
        }
    }
}

fn take_turn<S>(shared: &Arc<Shared<S>>) -> Turn<'_, S> {
    Turn { shared, known: Some(shared.known.lock().unwrap()) }
}

/// Each message is handled by the thread that read it, in the order in which they came.
fn read<S: Send + 'static>(shared: &Arc<Shared<S>>) {
    loop {
        let mut line = String::new();
        let mut input = io::stdin().lock();
        let length = input.read_line(&mut line).expect("stdin is UTF-8");
        let mut turn = take_turn(shared);
        drop(input);
        turn.idle_readers -= 1;
        if length == 0 {
            turn.readers -= 1;
            shared.changed.notify_all();
            return;
        }
        let message = Json::parse(&line).expect("a message is JSON");
        let name = |key: &str| message[key].text().unwrap_or_default().to_string();
        handle(&mut turn, &Message { src: name("src"), dest: name("dest"), body: message["body"].clone() });
        turn.idle_readers += 1;
    }
}

fn handle<S: Send + 'static>(turn: &mut Turn<S>, message: &Message) {
    let body = &message.body;
    if let Ok(msg_id) = body["in_reply_to"].integer() {
        if let Some(callback) = turn.callbacks.remove(&msg_id) {
            callback(turn, body.clone());
        }
        return;
    }
    let kind = body["type"].text().unwrap_or_default();
    let result = match turn.shared.handlers.get(kind) {
        _ if kind == "init" => init(turn, body),
        Some(handler) => handler(turn, message),
        None => Err(RpcError::new(10, format!("this node knows no {kind}"))),
    };
    let reply = result.unwrap_or_else(|error| object! {"type": "error", "code": error.code, "text": error.text});
    if reply != Json::Null && body["msg_id"] != Json::Null {
        turn.reply(message, reply);
    }
}

fn init<S: Send + 'static>(turn: &mut Turn<S>, body: &Json) -> Result<Json, RpcError> {
    turn.id = body["node_id"].text()?.to_string();
    for name in body["node_ids"].array()? {
        if *name != body["node_id"] {
            turn.peers.push(name.text()?.to_string());
        }
    }
    for at in 0..turn.shared.timers.len() {
        let shared = Arc::clone(turn.shared);
        thread::spawn(move || loop {
            let (interval, action) = &shared.timers[at];
            thread::sleep(*interval);
            action(&mut take_turn(&shared));
        });
    }
    Ok(object! {"type": "init_ok"})
}

/// A JSON value. Numbers stay as they are written, so that none is rounded.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Json {
    #[default]
    Null,
    Bool(bool),
    Number(String),
    String(String),
    Array(Vec<Json>),
    Object(BTreeMap<String, Json>),
}

/// Makes an object: `object! {"type": "read_ok", "value": 5}`.
macro_rules! object {
    ($($key:literal: $value:expr),* $(,)?) => {
        $crate::node::Json::Object(std::collections::BTreeMap::from([
            $(($key.to_string(), $crate::node::Json::from($value))),*
        ]))
    };
}
pub(crate) use object;

/// What a request does not have or has in another type is answered with error 12, malformed-request.
impl Json {
    pub fn integer(&self) -> Result<i64, RpcError> {
        match self {
            Json::Number(digits) => digits.parse().map_err(|_| self.is_no("integer")),
            _ => Err(self.is_no("integer")),
        }
    }

    pub fn text(&self) -> Result<&str, RpcError> {
        match self {
            Json::String(text) => Ok(text),
            _ => Err(self.is_no("string")),
        }
    }

    pub fn array(&self) -> Result<&Vec<Json>, RpcError> {
        match self {
            Json::Array(items) => Ok(items),
            _ => Err(self.is_no("array")),
        }
    }

    pub fn object(&self) -> Result<&BTreeMap<String, Json>, RpcError> {
        match self {
            Json::Object(members) => Ok(members),
            _ => Err(self.is_no("object")),
        }
    }

    fn is_no(&self, kind: &str) -> RpcError {
        RpcError::new(12, format!("{self} is no {kind}"))
    }

    /// The object with one more member.
    pub fn with(mut self, key: &str, value: impl Into<Json>) -> Json {
        if let Json::Object(members) = &mut self {
            members.insert(key.to_string(), value.into());
        }
        self
    }

    /// Appends to an array; null becomes one.
    pub fn push(&mut self, value: impl Into<Json>) {
        match self {
            Json::Array(items) => items.push(value.into()),
            _ => *self = Json::Array(vec![value.into()]),
        }
    }

    pub fn parse(text: &str) -> Result<Json, String> {
        let mut parser = Parser { text, at: 0 };
        let value = parser.value()?;
        match parser.peek() {
            None => Ok(value),
            Some(_) => Err(parser.expected("the end")),
        }
    }
}

/// The member of an object; null if there is none.
impl Index<&str> for Json {
    type Output = Json;
    fn index(&self, key: &str) -> &Json {
        match self {
            Json::Object(members) => members.get(key).unwrap_or(&Json::Null),
            _ => &Json::Null,
        }
    }
}

/// The element of an array; null if there is none.
impl Index<usize> for Json {
    type Output = Json;
    fn index(&self, at: usize) -> &Json {
        match self {
            Json::Array(items) => items.get(at).unwrap_or(&Json::Null),
            _ => &Json::Null,
        }
    }
}

impl From<&Json> for Json {
    fn from(value: &Json) -> Json {
        value.clone()
    }
}

impl From<bool> for Json {
    fn from(value: bool) -> Json {
        Json::Bool(value)
    }
}

macro_rules! from_integers {
    ($($integer:ty)*) => {
        $(impl From<$integer> for Json {
            fn from(value: $integer) -> Json {
                Json::Number(value.to_string())
            }
        })*
    };
}
from_integers!(i32 i64 u32 u64 usize);

impl From<&str> for Json {
    fn from(value: &str) -> Json {
        Json::String(value.to_string())
    }
}

impl From<&String> for Json {
    fn from(value: &String) -> Json {
        Json::String(value.clone())
    }
}

impl From<String> for Json {
    fn from(value: String) -> Json {
        Json::String(value)
    }
}

impl<T: Into<Json>> From<Option<T>> for Json {
    fn from(value: Option<T>) -> Json {
        value.map_or(Json::Null, Into::into)
    }
}

impl<T: Into<Json>> From<Vec<T>> for Json {
    fn from(values: Vec<T>) -> Json {
        values.into_iter().collect()
    }
}

impl<T: Into<Json>> FromIterator<T> for Json {
    fn from_iter<I: IntoIterator<Item = T>>(values: I) -> Json {
        Json::Array(values.into_iter().map(Into::into).collect())
    }
}

impl Display for Json {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Json::Null => out.write_str("null"),
            Json::Bool(value) => write!(out, "{value}"),
            Json::Number(digits) => out.write_str(digits),
            Json::String(text) => quote(out, text),
            Json::Array(items) => {
                out.write_char('[')?;
                for (i, item) in items.iter().enumerate() {
                    write!(out, "{}{item}", if i > 0 { "," } else { "" })?;
                }
                out.write_char(']')
            }
            Json::Object(members) => {
                out.write_char('{')?;
                for (i, (key, value)) in members.iter().enumerate() {
                    out.write_str(if i > 0 { "," } else { "" })?;
                    quote(out, key)?;
                    write!(out, ":{value}")?;
                }
                out.write_char('}')
            }
        }
    }
}

fn quote(out: &mut fmt::Formatter, text: &str) -> fmt::Result {
    out.write_char('"')?;
    for c in text.chars() {
        match c {
            '"' | '\\' => write!(out, "\\{c}")?,
            c if c < ' ' => write!(out, "\\u{:04x}", c as u32)?,
            c => out.write_char(c)?,
        }
    }
    out.write_char('"')
}

struct Parser<'a> {
    text: &'a str,
    at: usize,
}

impl Parser<'_> {
    /// The next character that is not white space.
    fn peek(&mut self) -> Option<char> {
        let rest = self.text[self.at..].trim_start();
        self.at = self.text.len() - rest.len();
        rest.chars().next()
    }

    fn expected(&self, what: &str) -> String {
        format!("expected {what} at byte {} of {}", self.at, self.text)
    }

    fn take(&mut self, token: &str) -> bool {
        self.peek();
        let found = self.text[self.at..].starts_with(token);
        self.at += if found { token.len() } else { 0 };
        found
    }

    fn value(&mut self) -> Result<Json, String> {
        match self.peek() {
            Some('{') => self.members(),
            Some('[') => self.items(),
            Some('"') => Ok(Json::String(self.string()?)),
            _ if self.take("null") => Ok(Json::Null),
            _ if self.take("true") => Ok(Json::Bool(true)),
            _ if self.take("false") => Ok(Json::Bool(false)),
            _ => self.number(),
        }
    }

    fn members(&mut self) -> Result<Json, String> {
        let mut members = BTreeMap::new();
        self.take("{");
        while !self.take("}") {
            if !members.is_empty() && !self.take(",") {
                return Err(self.expected("',' or '}'"));
            }
            self.peek();
            let key = self.string()?;
            if !self.take(":") {
                return Err(self.expected("':'"));
            }
            members.insert(key, self.value()?);
        }
        Ok(Json::Object(members))
    }

    fn items(&mut self) -> Result<Json, String> {
        let mut items = Vec::new();
        self.take("[");
        while !self.take("]") {
            if !items.is_empty() && !self.take(",") {
                return Err(self.expected("',' or ']'"));
            }
            items.push(self.value()?);
        }
        Ok(Json::Array(items))
    }

    fn number(&mut self) -> Result<Json, String> {
        let rest = &self.text[self.at..];
        let length = rest.find(|c: char| !c.is_ascii_digit() && !"+-.eE".contains(c)).unwrap_or(rest.len());
        if length == 0 {
            return Err(self.expected("a value"));
        }
        self.at += length;
        Ok(Json::Number(rest[..length].to_string()))
    }

    fn string(&mut self) -> Result<String, String> {
        let mut units = Vec::new(); // Of UTF-16, since escapes are: one character may be two of them.
        let mut chars = self.text[self.at..].char_indices();
        if chars.next().map(|(_, c)| c) != Some('"') {
            return Err(self.expected("'\"'"));
        }
        while let Some((at, c)) = chars.next() {
            match c {
                '"' => {
                    self.at += at + 1;
                    return Ok(String::from_utf16_lossy(&units));
                }
                '\\' => match chars.next().map(|(_, c)| c) {
                    Some('u') => {
                        let digits: String = chars.by_ref().take(4).map(|(_, c)| c).collect();
                        units.push(u16::from_str_radix(&digits, 16).map_err(|_| self.expected("four digits"))?);
                    }
                    Some('b') => units.push(8),
                    Some('f') => units.push(12),
                    Some('n') => units.push(10),
                    Some('r') => units.push(13),
                    Some('t') => units.push(9),
                    other => units.extend(other.unwrap_or('\\').encode_utf16(&mut [0; 2]).iter()),
                },
                c => units.extend(c.encode_utf16(&mut [0; 2]).iter()),
            }
        }
        Err(self.expected("the end of the string"))
    }
}
