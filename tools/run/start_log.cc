#include "tools/run/start_log.h"

#include <algorithm>
#include <utility>

#include "sim/nodes/idle_machine.h"

namespace gyre {
namespace {

constexpr size_t kMaxStartLogBytes = 256 << 20;

size_t BytesIn(const StartLog::Entry& entry) {
  size_t bytes = sizeof entry + entry.questions.size() * sizeof(StartLog::Question) + entry.result.log.size();
  for (const std::string& line : entry.result.lines) bytes += line.size();
  for (const Packet& packet : entry.result.packets) bytes += sizeof packet + packet.bytes.size();
  return bytes;
}

// Takes the calls that a log cannot replay, such as faults.
class AbsentNode : public Node {
 public:
  absl::Status Start(LocalInstant, uint32_t, Files) override { return absl::OkStatus(); }
  StepResult Step(LocalInstant, absl::Span<const std::string>, LocalInstant) override { return {}; }
  StepResult Kill(LocalInstant) override { return {}; }
  Machine* machine() override { return &machine_; }

 private:
  IdleMachine machine_;
};

}  // namespace

class StartLog::LoggedNode : public Node {
 public:
  LoggedNode(StartLog& log, Node& node, uint32_t index) : log_(log), node_(node), index_(index) {}

  absl::Status Start(LocalInstant now, uint32_t incarnation, Files files) override {
    absl::Status status;
    log_.Handle(Request("start", now.ns()).Add(incarnation),
                [&](Entry*) { status = node_.Start(now, incarnation, files); });
    return status;
  }

  StepResult Step(LocalInstant now, absl::Span<const std::string> inbox, LocalInstant until) override {
    if (log_.mode_ == Mode::kPassThrough) {
      StepResult result = node_.Step(now, inbox, until);
      if (log_.after_step) log_.after_step();
      return result;
    }
    Key request = Request("step", now.ns()).Add(static_cast<uint64_t>(until.ns()));
    for (const std::string& line : inbox) request.Add(line);
    StepResult result =
        log_.Handle(request, [&](Entry* entry) { entry->result = node_.Step(now, inbox, until); }).result;
    if (log_.mode_ == Mode::kReplay && log_.is_broken_) {
      result.output_at = result.reached = now;
      result.stuck = Json::ObjectOf({{"what", "asked-to-end"}});
    }
    return result;
  }

  std::vector<Packet> Receive(LocalInstant now, std::vector<Packet> packets) override {
    if (log_.mode_ == Mode::kPassThrough) return node_.Receive(now, std::move(packets));
    Key request = Request("receive", now.ns());
    for (const Packet& packet : packets) {
      request.Add(ToString(packet.kind)).Add(packet.src).Add(packet.src_port).Add(packet.dest_port);
      request.Add(packet.connection.count).Add(packet.taken).Add(packet.bytes);
    }
    const auto receive = [&](Entry* entry) { entry->result.packets = node_.Receive(now, std::move(packets)); };
    return log_.Handle(request, receive).result.packets;
  }

  NodeProgress progress() const override {
    return log_.Handle(Request("progress", 0), [&](Entry* entry) { entry->progress = node_.progress(); }).progress;
  }

  StepResult Kill(LocalInstant now) override { return Unlogged().Kill(now); }
  Machine* machine() override { return Unlogged().machine(); }

 private:
  Key Request(std::string_view method, int64_t now) const {
    return Key(method).Add(index_).Add(static_cast<uint64_t>(now));
  }

  Node& Unlogged() const {
    static AbsentNode absent;
    log_.is_broken_ = true;
    return log_.mode_ == Mode::kReplay ? absent : node_;
  }

  StartLog& log_;
  Node& node_;
  const uint32_t index_;
};

std::unique_ptr<Node> StartLog::Wrap(Node* node, uint32_t index) {
  return std::make_unique<LoggedNode>(*this, *node, index);
}

Chooser StartLog::Record(Chooser choose) {
  mode_ = Mode::kRecord;
  if (!choose) return nullptr;
  return [this, choose = std::move(choose)](std::string_view kind, uint64_t key, Instant now, int64_t otherwise,
                                            absl::FunctionRef<int64_t(Draw&)> draw) {
    if (mode_ != Mode::kRecord || is_broken_) return choose(kind, key, now, otherwise, draw);
    Question question = {std::string(kind), key, now, otherwise};
    question.value = choose(kind, key, now, otherwise, [&](Draw& bits) {
      question.first_bits = Draw(bits).Next();
      return draw(bits);
    });
    return entries_.back().questions.emplace_back(std::move(question)).value;
  };
}

void StartLog::Replay(Chooser choose) {
  mode_ = Mode::kReplay;
  is_broken_ = false;
  next_ = 0;
  choose_ = std::move(choose);
}

// Equal bits would give the node an equal value.
bool StartLog::HasSameAnswer(const Question& question) const {
  const auto draw = [&](Draw& bits) { return question.first_bits == bits.Next() ? question.value : ~question.value; };
  return choose_(question.kind, question.key, question.now, question.otherwise, draw) == question.value;
}

StartLog::Entry StartLog::Handle(const Key& request, absl::FunctionRef<void(Entry*)> call) {
  if (mode_ == Mode::kReplay) {
    is_broken_ = is_broken_ || next_ == entries_.size() || entries_[next_].request != request.hash() ||
                 !std::all_of(entries_[next_].questions.begin(), entries_[next_].questions.end(),
                              [this](const Question& question) { return HasSameAnswer(question); });
    return is_broken_ ? Entry() : entries_[next_++];
  }
  if (mode_ == Mode::kPassThrough || is_broken_) {
    Entry unlogged;
    call(&unlogged);
    return unlogged;
  }
  entries_.push_back({request.hash()});
  call(&entries_.back());
  bytes_ += BytesIn(entries_.back());
  is_broken_ = bytes_ > kMaxStartLogBytes;
  return entries_.back();
}

}  // namespace gyre
