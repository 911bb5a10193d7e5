#include "tools/debug/gdb_stub.h"

#include <algorithm>
#include <charconv>
#include <csignal>

#include "absl/strings/escaping.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/hex.h"
#include "tools/base/console.h"
#include "tools/base/xml.h"
#include "tools/debug/thread_locals.h"

namespace gyre::debug {
namespace {

constexpr char kError[] = "E01";
constexpr char kFeatures[] =
    ";QStartNoAckMode+;multiprocess+;swbreak+;hwbreak+;vContSupported+;ReverseStep+;ReverseContinue+;"
    "qXfer:features:read+;qXfer:auxv:read+;qXfer:exec-file:read+;qXfer:libraries-svr4:read+;qXfer:threads:read+";
// One register stays free, to return to a position that a watchpoint has found.
constexpr size_t kMaxWatchedRanges = kWatchRegisters - 1;

uint64_t FromHex(std::string_view text) {
  uint64_t value = 0;
  std::from_chars(text.data(), text.data() + text.size(), value, 16);
  return value;
}

// The numbers in "A,B,C". Missing ones are 0.
std::array<uint64_t, 3> NumbersIn(std::string_view text) {
  std::array<uint64_t, 3> numbers = {};
  for (uint64_t& number : numbers) {
    number = FromHex(text);
    text.remove_prefix(std::min(text.find(','), text.size() - 1) + 1);
  }
  return numbers;
}

// gdb has its own numbers for a few signals.
int GdbSignal(int signal) {
  constexpr std::pair<int, int> kOthers[] = {{SIGBUS, 10}, {SIGSYS, 12}, {SIGUSR1, 30}, {SIGUSR2, 31}};
  const auto* other = std::ranges::find(kOthers, signal, &std::pair<int, int>::first);
  return other == std::end(kOthers) ? signal : other->second;
}

// The aligned ranges that cover the bytes. Stops after one more than can be watched.
std::vector<WatchedRange> AlignedRanges(uint64_t address, uint64_t size, bool includes_reads) {
  std::vector<WatchedRange> ranges;
  while (size > 0 && ranges.size() <= kMaxWatchedRanges) {
    uint32_t piece = sizeof(uint64_t);
    while (piece > size || address % piece != 0) piece /= 2;
    ranges.push_back({address, piece, includes_reads ? 1U : 0U});
    address += piece;
    size -= piece;
  }
  return ranges;
}

}  // namespace

GdbStub::GdbStub(const RunConfig* config, const RunMap* map, std::string digest, std::string directory)
    : map_(*map),
      timeline_(config, map, std::move(digest),
                [this](int fd) { return connection_ == nullptr || connection_->WaitFor(fd); }),
      monitor_(&timeline_, map),
      files_(std::move(directory)) {}

absl::StatusOr<std::string> GdbStub::Start() {
  const absl::StatusOr<MonitorResult> result = monitor_.GoToFailure();
  if (!result.ok()) return result.status();
  Show(*result->shown);
  return result->text;
}

void GdbStub::Show(const ThreadId& thread) {
  stopped_ = selected_ = thread;
  resumed_.reset();
  last_watchpoints_.clear();
  image_ = timeline_.Inspect({.kind = Request::Kind::kImage, .thread = thread}).image;
  executable_ = files_.PathOf(image_, image_.executable);
}

// Keeps the code that was mapped at other positions, because gdb keeps its breakpoints there.
ProcessImage GdbStub::ReadImage() {
  ProcessImage image = timeline_.Inspect({.kind = Request::Kind::kImage, .thread = selected_}).image;
  for (const CodeRange& code : image.code) {
    if (std::ranges::count(image_.code, code) == 0) image_.code.insert(image_.code.begin(), code);
  }
  return image;
}

bool GdbStub::Serve(GdbConnection* connection, const std::function<void(bool)>& after_monitor) {
  connection_ = connection;
  after_monitor_ = &after_monitor;
  breakpoints_.clear();
  watchpoints_.clear();
  loader_events_.reset();
  bool has_ended = false;
  // Delve detaches after it has killed the process, so the connection stays open.
  while (const std::optional<std::string> packet = connection->Receive()) {
    const bool ends = packet->starts_with('D') || packet->starts_with("vKill") || *packet == "k";
    connection->Send(ends ? "OK" : Answer(*packet));
    if (*packet == "QStartNoAckMode") connection->StopAcknowledging();
    has_ended = has_ended || ends;
  }
  connection_ = nullptr;
  return !has_ended;
}

// An empty answer means that the packet is not supported.
std::string GdbStub::Answer(std::string_view packet) {
  if (packet == "?") return StopReply();
  if (packet == "!" || packet == "QStartNoAckMode") return "OK";
  if (packet == "vCont?") return "vCont;c;C;s;S";
  if (packet.starts_with("vCont;")) return Continue(packet.substr(sizeof "vCont;" - 1));
  if (packet == "bc" || packet == "bs") return Reverse(packet == "bs");
  const std::string_view rest = packet.substr(std::min<size_t>(packet.size(), 1));
  switch (packet.empty() ? ' ' : packet[0]) {
    case 'g': {
      const std::string bytes = timeline_.Inspect({.kind = Request::Kind::kRegisters, .thread = selected_}).bytes;
      return bytes.empty() ? kError : absl::BytesToHexString(bytes);
    }
    case 'm':
      return ReadMemory(rest);
    case 'G':
    case 'M':
    case 'P':
    case 'X':
      return "E.gyre: a replay is read-only";
    case 'H':
      if (rest.starts_with('g')) selected_ = ParseThread(rest.substr(1)).value_or(stopped_);
      if (rest.starts_with('c')) resumed_ = ParseThread(rest.substr(1));
      return "OK";
    case 'T': {
      const std::optional<ThreadId> thread = ParseThread(rest);
      const bool is_alive = thread.has_value() &&
                            !timeline_.Inspect({.kind = Request::Kind::kRegisters, .thread = *thread}).bytes.empty();
      return is_alive ? "OK" : kError;
    }
    case 'Z':
    case 'z':
      return ChangePoint(packet[0] == 'Z', rest);
    case 'q':
      return Query(packet);
    default:
      return "";
  }
}

std::string GdbStub::Query(std::string_view packet) {
  if (packet.starts_with("qSupported")) return absl::StrFormat("PacketSize=%x%s", kMaxPacketBytes, kFeatures);
  if (packet.starts_with("qAttached")) return "1";
  if (packet == "qC") return Concat("QC", NameOf(stopped_));
  if (packet.starts_with("qXfer:")) return Transfer(packet.substr(sizeof "qXfer:" - 1));
  if (packet == "qfThreadInfo") {
    return Concat("m", absl::StrJoin(ShownThreads(), ",",
                                     [this](std::string* out, const ThreadInfo& each) { *out += NameOf(each.id); }));
  }
  if (packet == "qsThreadInfo") return "l";
  if (packet.starts_with("qGetTLSAddr:")) return FindThreadLocal(packet.substr(sizeof "qGetTLSAddr:" - 1));
  if (!packet.starts_with("qRcmd,")) return "";
  return RunMonitor(BytesOfHex(packet.substr(sizeof "qRcmd," - 1)).value_or(""));
}

// `request` is OBJECT:read:ANNEX:OFFSET,LENGTH.
std::string GdbStub::Transfer(std::string_view request) {
  const std::string_view object = request.substr(0, request.find(':'));
  const auto [offset, length, unused] = NumbersIn(request.substr(request.rfind(':') + 1));
  if (offset == 0) {
    const std::string_view head = request.substr(0, request.rfind(':'));
    transferred_ = object == "features"         ? TargetDescription(head.substr(head.rfind(':') + 1))
                   : object == "auxv"           ? image_.auxiliary_vector
                   : object == "exec-file"      ? executable_
                   : object == "libraries-svr4" ? LibraryList()
                   : object == "threads"        ? ThreadList()
                                                : "";
  }
  if (transferred_.empty() || offset > transferred_.size()) return kError;
  const std::string piece = transferred_.substr(offset, std::min<uint64_t>(length, kMaxPacketBytes / 4));
  return Concat(offset + piece.size() < transferred_.size() ? "m" : "l", piece);
}

std::vector<ThreadInfo> GdbStub::ShownThreads() {
  std::vector<ThreadInfo> threads = timeline_.Inspect({.kind = Request::Kind::kThreads}).threads;
  std::erase_if(threads, [&](const ThreadInfo& thread) { return thread.program != image_.program; });
  return threads;
}

std::string GdbStub::ThreadList() {
  std::string xml = "<threads>";
  for (const ThreadInfo& thread : ShownThreads()) {
    xml += Concat("<thread id=\"", NameOf(thread.id), "\" name=\"", XmlText(thread.node), "\">process ", thread.pid,
                  ", ", XmlText(thread.name), "</thread>");
  }
  return xml + "</threads>";
}

std::string GdbStub::LibraryList() {
  const ProcessImage image = ReadImage();
  std::string xml = "<library-list-svr4 version=\"1.0\">";
  for (const Library& library : image.libraries) {
    absl::StrAppendFormat(&xml, R"(<library name="%s" lm="0x%x" l_addr="0x%x" l_ld="0x%x" lmid="0x0"/>)",
                          XmlText(files_.PathOf(image, library.path)), library.link_map, library.base, library.dynamic);
  }
  return xml + "</library-list-svr4>";
}

std::string GdbStub::NameOf(const ThreadId& thread) {
  const auto number = static_cast<size_t>(std::ranges::find(threads_, thread) - threads_.begin());
  if (number == threads_.size()) threads_.push_back(thread);
  return absl::StrFormat("p1.%x", number + 1);
}

// Returns nullopt for "any" and "all".
std::optional<ThreadId> GdbStub::ParseThread(std::string_view text) const {
  if (text.starts_with('p')) text.remove_prefix(std::min(text.find('.'), text.size() - 1) + 1);
  const uint64_t number = FromHex(text);
  return number == 0 || number > threads_.size() ? std::nullopt : std::optional(threads_[number - 1]);
}

std::string GdbStub::RunMonitor(const std::string& command) {
  const absl::StatusOr<MonitorResult> result = monitor_.Execute(command, selected_);
  connection_->Print(result.ok() ? result->text : Concat(result.status().message(), "\n"));
  const bool has_moved = result.ok() && result->shown.has_value();
  if (has_moved) Show(*result->shown);
  (*after_monitor_)(has_moved);
  return "OK";
}

std::string GdbStub::ReadMemory(std::string_view arguments) {
  const auto [address, size, unused] = NumbersIn(arguments);
  Request request = {.kind = Request::Kind::kMemory, .thread = selected_, .address = address};
  request.size = std::min<uint64_t>(size, kMaxPacketBytes / 2);
  const std::string bytes = timeline_.Inspect(std::move(request)).bytes;
  return bytes.empty() ? kError : absl::BytesToHexString(bytes);
}

// `arguments` are THREAD,OFFSET,LINK_MAP.
std::string GdbStub::FindThreadLocal(std::string_view arguments) {
  const std::optional<ThreadId> thread = ParseThread(arguments.substr(0, arguments.find(',')));
  const auto [unused, offset, link_map] = NumbersIn(arguments);
  const uint64_t block = thread.has_value() ? ThreadLocalBlock(&timeline_, &files_, *thread, link_map) : 0;
  return block == 0 ? kError : absl::StrFormat("%x", block + offset);
}

std::string GdbStub::InsertBreakpoint(uint64_t address) {
  const auto has_it = [&](const CodeRange& code) { return address - code.start < code.end - code.start; };
  if (std::ranges::none_of(image_.code, has_it)) ReadImage();
  const auto code = std::ranges::find_if(image_.code, has_it);
  if (code == image_.code.end()) return kError;
  breakpoints_[address] = {address, address + 1, code->offset + address - code->start, code->path};
  return "OK";
}

// `arguments` are TYPE,ADDRESS,LENGTH.
std::string GdbStub::ChangePoint(bool inserts, std::string_view arguments) {
  constexpr uint64_t kWrite = 2;
  constexpr uint64_t kAccess = 4;
  const auto [type, address, size] = NumbersIn(arguments);
  if (type < kWrite && inserts) return InsertBreakpoint(address);
  if (type < kWrite) breakpoints_.erase(address);
  if (type != kWrite && type != kAccess) return type < kWrite ? "OK" : "";
  const std::vector<WatchedRange> ranges = AlignedRanges(address, size, type == kAccess);
  if (inserts && watchpoints_.size() + ranges.size() > kMaxWatchedRanges) return kError;
  for (const WatchedRange& range : ranges) {
    const auto own = std::ranges::find(watchpoints_, range, &Watchpoint::range);
    if (own != watchpoints_.end()) watchpoints_.erase(own);
    // gdb inserts its watchpoints again for each move, when another node may be selected.
    const auto last = std::ranges::find(last_watchpoints_, range, &Watchpoint::range);
    if (inserts) watchpoints_.push_back({range, last == last_watchpoints_.end() ? selected_ : last->owner});
  }
  return "OK";
}

// gdb has breakpoints in the loader, to notice new libraries. Every process that starts would hit them, and gdb would
// drop the libraries of the shown process.
Conditions GdbStub::CurrentConditions() {
  if (!loader_events_.has_value()) {
    loader_events_.emplace();
    for (const auto& [address, code] : breakpoints_) {
      if (!code.path.empty() && code.path == image_.loader) loader_events_->insert(address);
    }
  }
  if (!watchpoints_.empty()) last_watchpoints_ = watchpoints_;
  Conditions conditions = {image_.program, {}, watchpoints_};
  for (const auto& [address, code] : breakpoints_) {
    if (!loader_events_->contains(address)) conditions.breakpoints.push_back(code);
  }
  return conditions;
}

// The run decides which threads run and which signals they get. An action only says which thread gdb waits for.
std::string GdbStub::Continue(std::string_view actions) {
  Request request = {.kind = Request::Kind::kRun, .conditions = CurrentConditions(), .is_alone = true};
  for (const absl::string_view action : absl::StrSplit(ToAbsl(actions), ';', absl::SkipEmpty())) {
    const size_t colon = action.find(':');
    const std::optional<ThreadId> thread =
        colon == absl::string_view::npos ? std::nullopt : ParseThread(ToStd(action.substr(colon + 1)));
    const bool steps = action[0] == 's' || action[0] == 'S';
    if (steps || (thread.has_value() && !request.steps)) request.thread = thread.value_or(stopped_);
    request.steps = request.steps || steps;
    request.is_alone = request.is_alone && thread.has_value();
  }
  const bool is_step = request.steps;
  const absl::Status status = timeline_.RunForward(std::move(request));
  const Stop& stop = timeline_.stop();
  const bool is_at_failure =
      stop.reason == Stop::Reason::kArrived && stop.position.segment == map_.failure.position.segment;
  if (status.ok() && !is_step && is_at_failure) {
    connection_->Print(Concat("Stopped ", EscapeForTerminal(map_.failure_text), ".\n"));
  }
  if (const Place end = map_.EndOf(image_.program); absl::IsOutOfRange(status) && end.exists()) {
    timeline_.GoTo(end.position).IgnoreError();
  }
  return AfterMove(status, "replaylog:end;");
}

std::string GdbStub::Reverse(bool steps) {
  const Conditions conditions = CurrentConditions();
  const absl::Status status =
      steps ? timeline_.StepBackward(resumed_.value_or(stopped_), conditions) : timeline_.RunBackward(conditions);
  if (!steps && absl::IsOutOfRange(status)) timeline_.GoToStart(image_.program).IgnoreError();
  return AfterMove(status, "replaylog:begin;");
}

std::string GdbStub::AfterMove(const absl::Status& status, std::string_view end_of_history) {
  const Stop& stop = timeline_.stop();
  if (status.ok() || absl::IsOutOfRange(status)) stopped_ = stop.thread;
  selected_ = stopped_;
  if (!status.message().empty()) connection_->Print(Concat(EscapeLines(ToStd(status.message())), "\n"));
  if (absl::IsOutOfRange(status)) return StopReply(end_of_history);
  if (!status.ok() || stop.reason == Stop::Reason::kInterrupted) return Concat("T02thread:", NameOf(stopped_), ";");
  if (stop.reason == Stop::Reason::kBreakpoint) return StopReply("swbreak:;");
  if (stop.reason != Stop::Reason::kWatchpoint) return StopReply();
  return StopReply(absl::StrFormat("%swatch:%x;", stop.watched.includes_reads != 0 ? "a" : "", stop.watched.address));
}

std::string GdbStub::StopReply(std::string_view reason) {
  const Stop& stop = timeline_.stop();
  const int signal = stop.signal != 0 && stop.thread == stopped_ && reason.empty() ? GdbSignal(stop.signal) : SIGTRAP;
  return absl::StrFormat("T%02x%sthread:%s;", signal, std::string(reason), NameOf(stopped_));
}

}  // namespace gyre::debug
