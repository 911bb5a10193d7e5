#include "sim/host/debug/survey.h"

#include <sys/ptrace.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <sys/wait.h>

#include <algorithm>
#include <climits>

#include "sim/host/arch/call_numbers.h"
#include "sim/host/debug/process_view.h"
#include "sim/host/start/container_init.h"

namespace gyre::debug {
namespace {

constexpr size_t kMaxStreamBytes = 4 << 20;
constexpr size_t kMaxComparedBytes = 4096;
constexpr size_t kTextBytes = 200;

// The first `size` bytes that a call has written. Empty if it is not a write.
std::string WrittenBytes(pid_t tid, uint64_t call, const std::array<uint64_t, 6>& arguments, size_t size) {
  std::vector<std::pair<uint64_t, uint64_t>> pieces;  // laid out as iovec
  const auto read_pieces = [&](uint64_t address, uint64_t count) {
    pieces.resize(std::min<uint64_t>(count, IOV_MAX));
    ReadMemory(tid, address, pieces.data(), pieces.size() * sizeof(iovec));
  };
  if (call == SYS_write || call == SYS_sendto) pieces.emplace_back(arguments[1], size);
  if (call == SYS_writev) read_pieces(arguments[1], arguments[2]);
  if (msghdr header = {}; call == SYS_sendmsg && ReadValue(tid, arguments[1], &header)) {
    read_pieces(reinterpret_cast<uint64_t>(header.msg_iov), header.msg_iovlen);
  }
  std::string bytes;
  for (const auto& [address, length] : pieces) {
    const size_t start = bytes.size();
    bytes.resize(start + std::min(length, size - start));
    ReadMemory(tid, address, bytes.data() + start, bytes.size() - start);
  }
  return bytes;
}

}  // namespace

bool Survey::BeginSegment() {
  const auto [program, is_new] = programs_.try_emplace(thread_id().process());
  if (is_new) {
    std::string name = ProgramOf(node(), thread());
    if (name.ends_with(kContainerInit)) name.clear();
    program->second = static_cast<uint32_t>(std::ranges::find(index_.programs, name) - index_.programs.begin());
    if (program->second == index_.programs.size()) index_.programs.push_back(name);
  }
  std::vector<Stretch>& stretches = index_.stretches;
  if (stretches.empty() || stretches.back().thread != thread_id() || stretches.back().time != now_()) {
    stretches.push_back({.first = here().segment, .thread = thread_id(), .program = program->second, .time = now_()});
  }
  stretches.back().last = here().segment;
  if (NodeOutput& output = outputs_[node().index]; std::exchange(output.step, now_()) != now_()) output.streams.clear();
  return true;
}

void Survey::OnBoundary(const Boundary& boundary) {
  if (!boundary.follows_call) return;
  const auto trapped = trapped_calls_.extract(thread().tid);
  if (boundary.regs.result() <= 0) return;
  const uint64_t call = trapped.empty() ? boundary.regs.call() : trapped.mapped();
  const std::array<uint64_t, 6> arguments = boundary.regs.arguments();
  const size_t size = std::min(static_cast<size_t>(boundary.regs.result()), kMaxStreamBytes);
  const std::string bytes = WrittenBytes(thread().tid, call, arguments, size);
  if (bytes.empty()) return;
  NodeOutput& output = outputs_[node().index];
  output.last_write = PlaceHere();
  if (!index_.programs[index_.stretches.back().program].empty()) {
    std::vector<Place>& writes = index_.last_writes;
    if (!writes.empty() && writes.back().thread.node == node().index && writes.back().time == now_()) writes.pop_back();
    writes.push_back(output.last_write);
  }
  Stream& stream = output.streams[{thread_id().address_space, static_cast<int>(arguments[0])}];
  if (stream.bytes.size() >= kMaxStreamBytes) return;
  stream.bytes += bytes;
  stream.writes.emplace_back(stream.bytes.size(), output.last_write);
}

void Survey::AddExit(Place place, bool has_failed, bool is_crash) {
  const Process& process = *thread().process;
  const int parent = process.parent == nullptr ? 0 : process.parent->ns_pid;
  index_.exits.push_back({std::move(place), process.ns_pid, parent, has_failed, is_crash});
}

void Survey::EndSegment(std::optional<int> status) {
  if (!status.has_value()) return;
  const pid_t tid = thread().tid;
  const auto signal = last_signals_.extract(tid);
  index_.stretches.back().is_fatal = !WIFSTOPPED(*status) || *status >> 16 == PTRACE_EVENT_EXEC;
  if (WIFSIGNALED(*status) && !signal.empty()) AddExit(signal.mapped(), true, true);
  if (!WIFSTOPPED(*status)) return;
  if (*status >> 16 == 0) last_signals_[tid] = PlaceHere();
  Registers regs;
  if (*status >> 16 != PTRACE_EVENT_SECCOMP || !regs.Read(tid)) return;
  trapped_calls_[tid] = regs.call();
  if (regs.call() == SYS_exit_group) AddExit(PlaceHere(), (regs.arguments()[0] & 0xff) != 0, false);
}

// Finds the write that completed `content`. The node's last write stands in if the content was sent in another way,
// such as sendfile.
Place Survey::FindWrite(uint32_t sender, std::string_view content, bool is_packet) {
  const auto output = outputs_.find(sender);
  if (output == outputs_.end()) return {};
  const std::string_view start = content.substr(0, kMaxComparedBytes);
  // Nodes often log the messages that they send, so the usual file descriptors are searched first.
  for (const bool is_usual : {true, false}) {
    for (auto& [key, stream] : output->second.streams) {
      if ((is_packet ? key.second > STDERR_FILENO : key.second == STDOUT_FILENO) != is_usual) continue;
      const size_t found = stream.bytes.find(start, stream.matched);
      if (found == std::string::npos) continue;
      stream.matched = std::min(found + content.size(), stream.bytes.size());
      return std::ranges::lower_bound(stream.writes, stream.matched, {}, &std::pair<size_t, Place>::first)->second;
    }
  }
  return output->second.last_write;
}

void Survey::Record(const JournalRecord& record) {
  using Kind = JournalRecord::Kind;
  const uint32_t endpoint = record.node.value();
  const uint64_t id = record.message.value();
  if (record.kind == Kind::kEndpoint) {
    index_.endpoints.resize(std::max<size_t>(index_.endpoints.size(), endpoint + 1));
    index_.endpoints[endpoint] = record.text;
  }
  const std::string_view content = record.kind == Kind::kPacket ? record.facts : record.text;
  if ((record.kind == Kind::kSend || record.kind == Kind::kPacket) && !content.empty()) {
    in_flight_[id] = {.id = id,
                      .from = endpoint,
                      .to = record.peer.value(),
                      .text = std::string(content.substr(0, kTextBytes)),
                      .sent = FindWrite(endpoint, content, record.kind == Kind::kPacket)};
  }
  const auto sent = record.kind == Kind::kReceive ? in_flight_.find(id) : in_flight_.end();
  if (sent == in_flight_.end()) return;
  Delivery& delivery = index_.deliveries.emplace_back(sent->second);
  delivery.time = record.time.ns();
  delivery.next_segment = here().segment + 1;
}

}  // namespace gyre::debug
