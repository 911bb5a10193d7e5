//! The library for workload programs: your own operations and your own checks. Build a [`Workload`], and call its
//! `run`. Operations, results and states are [`Json`] values. A panic is a mistake in the workload.
//! docs/reference/workload-programs.md describes all functions.
// Longer than 600 lines: users copy this library as one file.

use std::collections::{BTreeMap, HashMap};
use std::error::Error;
use std::fmt::{self, Display, Write as _};
use std::io::{self, BufRead, BufReader, ErrorKind, Write as _};
use std::ops::{Index, IndexMut, RangeInclusive};
use std::os::unix::{io::FromRawFd, net::UnixStream};
use std::panic::{self, Location};
use std::sync::{mpsc, Arc, Mutex};
use std::{env, iter, process, thread, time::Duration};

/// After an error, the outcome of an operation is unknown, unless the error is definite.
pub type Result<T = Json, E = Box<dyn Error>> = std::result::Result<T, E>;

/// An error of `invoke`: the operation did not take effect and never will.
#[derive(Debug)]
pub struct Fail(pub String);

/// Like [`Fail`], and the system is down, as with HTTP 503. The recovery check does not accept it.
#[derive(Debug)]
pub struct Unavailable(pub String);

macro_rules! errors {
    ($($name:ty)*) => {$(
        impl Error for $name {}
        impl Display for $name {
            fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
                out.write_str(&self.0)
            }
        }
    )*};
}
errors!(Fail Unavailable);

/// Makes an object: `object! {"f": "add", "n": 5}`.
#[macro_export]
macro_rules! object {
    ($($name:literal: $value:expr),* $(,)?) => {
        $crate::Json::Object([$(($name.to_string(), $crate::Json::from($value))),*].into())
    };
}

/// The error of a check.
#[derive(Debug)]
pub struct Violation(Json);

impl Violation {
    /// Takes the operations of the history, or the events, that prove the violation.
    #[track_caller]
    pub fn new(message: impl Into<String>, ops: &[&Json]) -> Violation {
        let caller = Location::caller();
        let place = format!("{}:{}", caller.file().rsplit('/').next().unwrap_or_default(), caller.line());
        let ops: Json = ops.iter().map(|op| op["index"].int()).collect();
        Violation(object! {"message": message.into(), "ops": ops, "where": place})
    }
}

/// The only source of randomness for `generate`. Shrinking moves each draw towards its first possible value.
pub struct Draw {
    /// Unique for each operation, and unchanged by shrinking.
    pub index: i64,
}

impl Draw {
    pub fn integer(&self, range: RangeInclusive<i64>) -> i64 {
        range.start() + ask(object! {"draw": range.end() - range.start() + 1}).int()
    }

    /// Half of all seeds prefer some options to others.
    pub fn choice<T: Clone>(&self, options: &[T]) -> T {
        options[ask(object! {"draw": options.len(), "mix": true}).int() as usize].clone()
    }

    pub fn boolean(&self) -> bool {
        self.integer(0..=1) == 1
    }

    /// Takes pairs of a weight and an option: `&[(9, "read"), (1, "delete")]`.
    pub fn weighted<T: Clone>(&self, pairs: &[(u32, T)]) -> T {
        let mut left = self.integer(1..=pairs.iter().map(|pair| i64::from(pair.0)).sum());
        let is_drawn = |pair: &&(u32, T)| {
            left -= i64::from(pair.0);
            left <= 0
        };
        pairs.iter().find(is_drawn).expect("the draw is at most the sum").1.clone()
    }

    /// A list of results of `element`. It always makes all draws, so shrinking shifts no later draw.
    pub fn list<T>(&self, lengths: RangeInclusive<i64>, mut element: impl FnMut() -> T) -> Vec<T> {
        let length = self.integer(lengths.clone());
        let slots = (0..*lengths.end()).map(|at| (at, self.integer(0..=7) > 0, element()));
        slots.filter(|&(at, is_kept, _)| at < length && (is_kept || at < *lengths.start())).map(|slot| slot.2).collect()
    }

    /// Mostly short. May be empty, or have quotes, control characters, non-ASCII, or up to `longest` code points.
    pub fn text(&self, longest: i64) -> String {
        #[rustfmt::skip]
        const PARTS: &[&str] = &["a", "b", "Z", "0", "-1", " ", "'", "\"", "\\", "%", "/", "..", "<b>", "&", ";", "\n", "\0",
            "null", "\u{e9}", "\u{df}", "\u{65e5}\u{672c}", "\u{1f600}", "e\u{301}", "\u{202e}", ",", ":", "=", "|", "{", "}", "\t", "\r"];
        let part = || {
            let index = self.integer(0..=PARTS.len() as i64 + 7) as usize;
            if index < PARTS.len() {
                return PARTS[index].to_string();
            }
            let last = if index < PARTS.len() + 7 { 0x7f } else { 0xd7ff };
            char::from_u32(self.integer(0..=last) as u32).into_iter().collect()
        };
        let text = self.list(0..=4, part).concat();
        match (self.integer(0..=7) == 7, self.integer(0..=longest)) {
            (true, length) => text.chars().cycle().take(length as usize).collect(),
            _ => text.chars().take(longest as usize).collect(),
        }
    }

    /// An earlier successful operation with that "f", including its "result".
    pub fn earlier(&self, f: &str) -> Option<Json> {
        Some(ask(object! {"earlier": f})).filter(|op| !op.is_null())
    }
}

/// For `generate` and checks: counts this case. A sweep shows the count of each label, and its share of seeds.
pub fn label(name: &str) {
    assert!(SOCKET.lock().unwrap().is_some(), "gyre::label works only in generate and in checks");
    let mut labels = LABELS.lock().unwrap();
    match labels.iter_mut().find(|(known, _)| known == name) {
        Some((_, count)) => *count += 1,
        None => labels.push((name.to_string(), 1)),
    }
}

/// For `step`, if the system is free to pick any of the options. gyre tries all of them.
pub fn choose<T: Clone>(options: &[T]) -> T {
    options[ask(object! {"draw": options.len()}).int() as usize].clone()
}

/// For `step`: whether `seconds` have passed between two `op["time"]`. gyre tries both if both are possible.
pub fn elapsed(since: &Json, now: &Json, seconds: f64) -> bool {
    if !since[1].is_null() && now[0].float() - since[1].float() > seconds {
        return true;
    }
    (now[1].is_null() || now[1].float() - since[0].float() >= seconds) && choose(&[false, true])
}

type Hook<F> = Option<Box<F>>;
type Client = Box<dyn FnMut(&str, &Json) -> Result>;

/// For `-w`, it needs `generate` and one of `invoke` and `connect`.
#[derive(Default)]
#[must_use = "call run"]
#[allow(clippy::type_complexity)]
pub struct Workload {
    description: BTreeMap<String, Json>,
    definite: Vec<ErrorKind>,
    generate: Hook<dyn Fn(&Draw) -> Json + Send + Sync>,
    connect: Hook<dyn Fn(&str) -> Result<Client> + Send + Sync>,
    setup: Hook<dyn Fn(&str) -> Result<()> + Send + Sync>,
    step: Hook<dyn Fn(Json, &Json) -> (Json, Option<Json>) + Send + Sync>,
    check: Hook<dyn Fn(&[Json]) -> Result<(), Violation> + Send + Sync>,
    check_final: Hook<dyn Fn(&[Json], &Json) -> Result<(), Violation> + Send + Sync>,
    check_events: Hook<dyn Fn(&[Json]) -> Result<(), Violation> + Send + Sync>,
}

impl Workload {
    pub fn new() -> Self {
        Self::default()
    }

    pub fn generate(self, generate: impl Fn(&Draw) -> Json + Send + Sync + 'static) -> Self {
        Self { generate: Some(Box::new(generate)), ..self }
    }

    /// Runs one operation on a node, inside the simulation.
    pub fn invoke(self, invoke: impl Fn(&str, &Json) -> Result + Clone + Send + Sync + 'static) -> Self {
        self.connect(move |_| Ok(invoke.clone()))
    }

    /// Instead of `invoke`: returns the invoke function of one client, which owns that client's connection.
    pub fn connect<C>(self, connect: impl Fn(&str) -> Result<C> + Send + Sync + 'static) -> Self
    where
        C: FnMut(&str, &Json) -> Result + 'static,
    {
        Self { connect: Some(Box::new(move |node| Ok(Box::new(connect(node)?)))), ..self }
    }

    /// Runs for each node before any operation, and is repeated until it succeeds.
    pub fn setup(self, setup: impl Fn(&str) -> Result<()> + Send + Sync + 'static) -> Self {
        Self { setup: Some(Box::new(setup)), ..self }
    }

    /// Kinds of `io::Error` that count as [`Fail`], also as the source of another error.
    pub fn definite(self, kinds: &[ErrorKind]) -> Self {
        Self { definite: kinds.to_vec(), ..self }
    }

    /// The nodes that clients use; by default all.
    pub fn nodes(self, names: &[&str]) -> Self {
        self.with("nodes", names.to_vec())
    }

    /// The model. `step` returns the next state, and the expected result or None if every result is allowed.
    pub fn step<F>(self, initial: impl Into<Json>, step: F) -> Self
    where
        F: Fn(Json, &Json) -> (Json, Option<Json>) + Send + Sync + 'static,
    {
        Self { step: Some(Box::new(step)), ..self.with("initial", initial) }
    }

    /// Lets a client live through an unknown outcome, to test a library that reconnects.
    pub fn keep_clients(self) -> Self {
        self.with("keep_clients", true)
    }

    /// Gives `step` the field `op["time"]`, for [`elapsed`].
    pub fn timed(self) -> Self {
        self.with("timed", true)
    }

    pub fn check(self, check: impl Fn(&[Json]) -> Result<(), Violation> + Send + Sync + 'static) -> Self {
        Self { check: Some(Box::new(check)), ..self }
    }

    /// Operations to invoke on each node after the system has recovered.
    pub fn final_ops(self, ops: Vec<Json>) -> Self {
        self.with("final", ops)
    }

    /// Gets the history and one final operation that succeeded.
    pub fn check_final(self, check: impl Fn(&[Json], &Json) -> Result<(), Violation> + Send + Sync + 'static) -> Self {
        Self { check_final: Some(Box::new(check)), ..self }
    }

    /// Gets the events of the run, in order.
    pub fn check_events(self, check: impl Fn(&[Json]) -> Result<(), Violation> + Send + Sync + 'static) -> Self {
        Self { check_events: Some(Box::new(check)), ..self }
    }

    /// The kinds of events that `check_events` gets; by default all.
    pub fn event_kinds(self, kinds: &[&str]) -> Self {
        self.with("event_kinds", kinds.to_vec())
    }

    /// The services that `check_events` is about, as `db` or `app->db:5432`; by default all.
    pub fn event_services(self, services: &[&str]) -> Self {
        self.with("event_services", services.to_vec())
    }

    /// A sweep passes only if some seed counts each of these.
    pub fn required_labels(self, names: &[&str]) -> Self {
        self.with("required_labels", names.to_vec())
    }

    /// Selects a built-in checker. `options` is an object or null.
    pub fn checker(self, name: &str, options: Json) -> Self {
        self.with("checker", name).with("checker_options", options)
    }

    /// Serves gyre's requests.
    pub fn run(self) -> ! {
        let report = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            report(info);
            process::exit(1); // The panic may be in a client's thread.
        }));
        if let Some(fd) = env::var("GYRE_WORKLOAD_FD").ok().and_then(|number| number.parse().ok()) {
            // SAFETY: gyre opened this socket for the library, and nothing else in the program owns it.
            *SOCKET.lock().unwrap() = Some(BufReader::new(unsafe { UnixStream::from_raw_fd(fd) }));
            self.serve_model();
        }
        Arc::new(self).serve_driver()
    }

    fn with(mut self, field: &str, value: impl Into<Json>) -> Self {
        self.description.insert(field.to_string(), value.into());
        self
    }

    fn describe(&self) -> Json {
        let methods = [
            ("generate", self.generate.is_some()),
            ("invoke", self.connect.is_some()),
            ("step", self.step.is_some()),
            ("check", self.check.is_some()),
            ("check_final", self.check_final.is_some()),
            ("check_events", self.check_events.is_some()),
        ];
        let mut description = Json::Object(self.description.clone());
        description["version"] = 1.into();
        description["methods"] = methods.iter().filter(|method| method.1).map(|method| method.0).collect();
        description
    }

    fn violation_in(&self, history: &[Json]) -> Option<Json> {
        if let Some(Err(violation)) = self.check.as_ref().map(|check| check(history)) {
            return Some(violation.0);
        }
        let check_final = self.check_final.as_ref()?;
        history.iter().filter(|op| op["final"] == true && op["outcome"] == "ok").find_map(|op| {
            let mut violation = check_final(history, op).err()?.0;
            violation["ops"] = violation["ops"].array().iter().chain([&op["index"]]).collect();
            Some(violation)
        })
    }

    fn violation_in_events(&self, events: &[Json]) -> Option<Json> {
        let mut violation = self.check_events.as_ref()?(events).err()?.0;
        violation["events"] = violation["ops"].clone();
        Some(violation)
    }

    /// The workload outside the simulation.
    fn serve_model(&self) -> ! {
        loop {
            let request = receive();
            let mut response = match (request["type"].str(), &self.generate, &self.step) {
                ("describe", ..) => object! {"workload": self.describe()},
                ("generate", Some(generate), _) => object! {"op": generate(&Draw { index: request["index"].int() })},
                ("step", _, Some(step)) => match step(request["state"].clone(), &request["op"]) {
                    (state, Some(result)) => object! {"next": object! {"state": state, "result": result}},
                    (state, None) => object! {"next": object! {"state": state}},
                },
                ("check", ..) => object! {"violation": self.violation_in(request["history"].array())},
                ("check_events", ..) => object! {"violation": self.violation_in_events(request["events"].array())},
                _ => panic!("gyre is newer than this library. Update the library."),
            };
            let labels = std::mem::take(&mut *LABELS.lock().unwrap());
            if !labels.is_empty() {
                response["labels"] = labels.iter().map(|(name, _)| name.as_str()).collect();
                response["counts"] = Json::Object(labels.into_iter().map(|(name, count)| (name, count.into())).collect());
            }
            send(response);
        }
    }

    fn set_up(&self, node: &str) {
        let mut last = String::new();
        while let Some(Err(error)) = self.setup.as_ref().map(|setup| setup(node)) {
            if error.to_string() != last {
                last = error.to_string();
                eprintln!("Waiting for {node}: {last}");
            }
            thread::sleep(Duration::from_millis(100));
        }
    }

    fn failure_of(&self, error: &(dyn Error + 'static), is_connected: bool) -> Json {
        let (mut is_definite, mut is_unreachable) = (!is_connected, !is_connected);
        for cause in iter::successors(Some(error), |cause| (*cause).source()) {
            let kind = cause.downcast_ref::<io::Error>().map(io::Error::kind);
            let is_listed = kind.map_or(false, |kind| self.definite.contains(&kind));
            is_definite |= is_listed || cause.is::<Fail>() || cause.is::<Unavailable>();
            is_unreachable |= kind.is_some() || cause.is::<Unavailable>();
        }
        let outcome = if is_definite { "fail" } else { "unknown" };
        object! {"outcome": outcome, "error": error.to_string(), "unreachable": is_unreachable}
    }

    /// Ends after an unknown outcome, if gyre then replaces the client.
    fn run_client(&self, requests: mpsc::Receiver<Json>) {
        let connect = self.connect.as_ref().expect("the workload has invoke or connect");
        let mut client = None;
        for message in requests {
            let node = message["body"]["node"].str();
            let result = (client.take().map_or_else(|| connect(node), Ok))
                .and_then(|invoke| client.insert(invoke)(node, &message["body"]["op"]));
            let response = match result {
                Ok(result) => object! {"outcome": "ok", "result": result},
                Err(error) => self.failure_of(&*error, client.is_some()),
            };
            let is_unknown = response["outcome"] == "unknown";
            reply(&message, response);
            if is_unknown && matches!(message["body"]["keep"], Json::Null) {
                break;
            }
        }
    }

    /// The workload inside the simulation. Each client has its own thread.
    fn serve_driver(self: Arc<Self>) -> ! {
        let init = receive();
        init["body"]["node_ids"].array().iter().for_each(|node| self.set_up(node.str()));
        reply(&init, object! {});
        let mut clients = HashMap::new();
        loop {
            let message = receive();
            if let Json::String(replaced) = &message["body"]["replaces"] {
                clients.remove(replaced);
            }
            let client = clients.entry(message["src"].str().to_string()).or_insert_with(|| {
                let (workload, (sender, requests)) = (Arc::clone(&self), mpsc::channel());
                thread::spawn(move || workload.run_client(requests));
                sender
            });
            client.send(message).expect("gyre sends nothing to a client after an unknown outcome");
        }
    }
}

/// For `cargo test`: runs `gyre sweep OPTIONS`, and panics with the shrunk report of the first bad seed.
#[track_caller]
pub fn sweep(options: &[&str]) {
    run_gyre(&["sweep", "--shrink"], options);
}

/// For `cargo test`: replays a seed file or a directory of them, and panics with the report unless gyre exits with 0.
#[track_caller]
pub fn replay(path: &str, options: &[&str]) {
    run_gyre(&["replay", path], options);
}

#[track_caller]
fn run_gyre(words: &[&str], options: &[&str]) {
    let here = env::current_dir().expect("the current directory exists");
    let project = here.ancestors().find(|directory| directory.join("gyre.toml").exists()).unwrap_or(&here);
    let mut gyre = process::Command::new(env::var_os("GYRE").unwrap_or_else(|| "gyre".into()));
    let done = gyre.args(words).args(options).current_dir(project).output();
    let done = done.expect("Cannot run gyre. Put it on PATH, or set GYRE to its path");
    let report = String::from_utf8_lossy(&[done.stdout, done.stderr].concat()).into_owned();
    assert!(done.status.success(), "{report}");
}

/// None inside the simulation, where messages use stdin and stdout.
static SOCKET: Mutex<Option<BufReader<UnixStream>>> = Mutex::new(None);
/// Since the last response.
static LABELS: Mutex<Vec<(String, u64)>> = Mutex::new(Vec::new());

fn receive() -> Json {
    let mut line = String::new();
    let from_socket = SOCKET.lock().unwrap().as_mut().map(|socket| socket.read_line(&mut line));
    if from_socket.unwrap_or_else(|| io::stdin().read_line(&mut line)).expect("gyre sends UTF-8") == 0 {
        process::exit(0);
    }
    line.parse().expect("gyre sends JSON")
}

fn send(message: Json) {
    let line = format!("{message}\n").into_bytes();
    let to_socket = SOCKET.lock().unwrap().as_mut().map(|socket| socket.get_mut().write_all(&line));
    to_socket.unwrap_or_else(|| io::stdout().write_all(&line)).expect("gyre reads its messages");
}

fn ask(question: Json) -> Json {
    send(question);
    receive()["value"].clone()
}

fn reply(request: &Json, mut body: Json) {
    body["type"] = format!("{}_ok", request["body"]["type"].str()).into();
    body["in_reply_to"] = request["body"]["msg_id"].clone();
    send(object! {"src": &request["dest"], "dest": &request["src"], "body": body});
}

/// A JSON value. `to_string` and `parse` convert it to and from text, and so to and from the types of serde_json.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum Json {
    #[default]
    Null,
    Bool(bool),
    Int(i128),
    Float(f64),
    String(String),
    Array(Vec<Json>),
    Object(BTreeMap<String, Json>),
}

/// Each conversion panics if the value has another type.
impl Json {
    pub fn is_null(&self) -> bool {
        matches!(self, Json::Null)
    }

    #[track_caller]
    pub fn int(&self) -> i64 {
        match self {
            Json::Int(number) if i64::try_from(*number).is_ok() => *number as i64,
            _ => panic!("{self} is not an i64"),
        }
    }

    #[track_caller]
    pub fn float(&self) -> f64 {
        match self {
            Json::Int(number) => *number as f64,
            Json::Float(number) => *number,
            _ => panic!("{self} is not a number"),
        }
    }

    #[track_caller]
    pub fn str(&self) -> &str {
        match self {
            Json::String(text) => text,
            _ => panic!("{self} is not a string"),
        }
    }

    #[track_caller]
    pub fn array(&self) -> &[Json] {
        match self {
            Json::Array(elements) => elements,
            _ => panic!("{self} is not an array"),
        }
    }
}

/// The field of an object, or null if there is none.
impl Index<&str> for Json {
    type Output = Json;
    fn index(&self, name: &str) -> &Json {
        match self {
            Json::Object(fields) => fields.get(name).unwrap_or(&Json::Null),
            _ => &Json::Null,
        }
    }
}

impl IndexMut<&str> for Json {
    fn index_mut(&mut self, name: &str) -> &mut Json {
        match self {
            Json::Object(fields) => fields.entry(name.to_string()).or_default(),
            _ => panic!("{self} is not an object"),
        }
    }
}

impl Index<usize> for Json {
    type Output = Json;
    fn index(&self, at: usize) -> &Json {
        &self.array()[at]
    }
}

macro_rules! conversions {
    ($($source:ty => |$value:ident| $json:expr;)*) => {$(
        impl From<$source> for Json {
            fn from($value: $source) -> Json {
                $json
            }
        }
        impl PartialEq<$source> for Json {
            fn eq(&self, other: &$source) -> bool {
                *self == Json::from(<$source>::clone(other))
            }
        }
    )*};
}
conversions! {
    bool => |value| Json::Bool(value);
    u16 => |value| Json::Int(value.into());
    i32 => |value| Json::Int(value.into());
    u32 => |value| Json::Int(value.into());
    i64 => |value| Json::Int(value.into());
    u64 => |value| Json::Int(value.into());
    usize => |value| Json::Int(value as i128);
    f64 => |value| Json::Float(value);
    &str => |value| Json::String(value.to_string());
    String => |value| Json::String(value);
    &Json => |value| value.clone();
}

impl<T: Into<Json>> From<Option<T>> for Json {
    fn from(value: Option<T>) -> Json {
        value.map_or(Json::Null, Into::into)
    }
}

impl<T: Into<Json>> From<Vec<T>> for Json {
    fn from(elements: Vec<T>) -> Json {
        elements.into_iter().collect()
    }
}

impl<T: Into<Json>> FromIterator<T> for Json {
    fn from_iter<I: IntoIterator<Item = T>>(elements: I) -> Json {
        Json::Array(elements.into_iter().map(Into::into).collect())
    }
}

impl Display for Json {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Json::Null => out.write_str("null"),
            Json::Bool(value) => write!(out, "{value}"),
            Json::Int(number) => write!(out, "{number}"),
            Json::Float(number) if number.is_finite() => write!(out, "{number:?}"),
            Json::Float(number) => panic!("{number} is not JSON"),
            Json::String(text) => {
                out.write_char('"')?;
                text.chars().try_for_each(|c| match c {
                    '"' | '\\' | '\0'..='\x1f' => write!(out, "\\u{:04x}", c as u32),
                    _ => out.write_char(c),
                })?;
                out.write_char('"')
            }
            Json::Array(elements) => {
                write!(out, "[{}]", elements.iter().map(Json::to_string).collect::<Vec<_>>().join(","))
            }
            Json::Object(fields) => {
                let pairs = fields.iter().map(|(name, value)| format!("{}:{value}", Json::from(name.as_str())));
                write!(out, "{{{}}}", pairs.collect::<Vec<_>>().join(","))
            }
        }
    }
}

impl std::str::FromStr for Json {
    type Err = io::Error;
    fn from_str(text: &str) -> io::Result<Json> {
        let mut parser = Parser(text);
        let value = parser.value().filter(|_| parser.0.trim().is_empty());
        value.ok_or_else(|| io::Error::new(ErrorKind::InvalidData, format!("invalid JSON: {text}")))
    }
}

/// Holds the text that it has not read yet.
struct Parser<'a>(&'a str);

impl Parser<'_> {
    fn take(&mut self, token: &str) -> Option<()> {
        self.0 = self.0.trim_start().strip_prefix(token)?;
        Some(())
    }

    fn list<T, C: FromIterator<T>>(&mut self, end: &str, element: fn(&mut Self) -> Option<T>) -> Option<C> {
        let mut elements = Vec::new();
        while self.take(end).is_none() {
            self.take(if elements.is_empty() { "" } else { "," })?;
            elements.push(element(self)?);
        }
        Some(elements.into_iter().collect())
    }

    fn value(&mut self) -> Option<Json> {
        if self.take("[").is_some() {
            return self.list("]", Self::value);
        }
        if self.take("{").is_some() {
            return self.list("}", |p| Some((p.string()?, p.take(":").and_then(|()| p.value())?))).map(Json::Object);
        }
        let rest = self.0.trim_start();
        if rest.starts_with('"') {
            return self.string().map(Json::String);
        }
        let word = rest.split(|c: char| !c.is_ascii_alphanumeric() && !"+-.".contains(c)).next()?;
        self.take(word)?;
        match word {
            "null" => Some(Json::Null),
            "true" | "false" => Some(Json::Bool(word == "true")),
            _ => word.parse().map(Json::Int).or_else(|_| word.parse().map(Json::Float)).ok(),
        }
    }

    fn string(&mut self) -> Option<String> {
        self.take("\"")?;
        let mut chars = self.0.chars();
        let mut units = Vec::new(); // An escape is a unit of UTF-16, and a character may need two of them.
        loop {
            match chars.next()? {
                '"' => break,
                '\\' => units.push(match chars.next()? {
                    'u' => u16::from_str_radix(&chars.by_ref().take(4).collect::<String>(), 16).ok()?,
                    letter => b"\"\\/\x08\x0c\n\r\t"["\"\\/bfnrt".find(letter)?].into(),
                }),
                c => units.extend_from_slice(c.encode_utf16(&mut [0; 2])),
            }
        }
        self.0 = chars.as_str();
        Some(String::from_utf16_lossy(&units))
    }
}
