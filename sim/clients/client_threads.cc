#include "sim/clients/client_threads.h"

#include <algorithm>
#include <numeric>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "sim/base/check.h"
#include "sim/base/digest.h"
#include "sim/history/errors.h"
#include "sim/net/envelope.h"

namespace gyre {
namespace {

// In a slow period, this many operations make the gaps e times as long. An hour takes about 250 operations.
constexpr int64_t kOperationsPerSlowdown = 32;
uint64_t KeyOf(const Emit& emit) { return KeyOfOperation(emit.path, emit.index); }

}  // namespace

ClientThreads::ClientThreads(const std::vector<std::string>* nodes, uint32_t concurrency, uint32_t steady,
                             ClientSpec spec, std::vector<NodeId> servers, Decisions* decisions, EventQueue* queue,
                             Transit* transit, Findings* findings)
    : nodes_(nodes),
      spec_(std::move(spec)),
      servers_(std::move(servers)),
      decisions_(decisions),
      queue_(queue),
      transit_(transit),
      findings_(findings),
      step_(queue->MakeAlarm("clients", StepClients{})),
      threads_(concurrency) {
  for (uint32_t i = 0; i < threads_.size(); ++i) {
    threads_[i].index = i;
    threads_[i].process = ProcessId(static_cast<int32_t>(i));
    threads_[i].timeout = queue->MakeAlarm(absl::StrCat("thread ", i), TimeOut{i});
  }
  context_.steady = std::min(steady, concurrency);
  context_.nodes = static_cast<uint32_t>(servers_.size());
  context_.process_of.resize(threads_.size());
}

void ClientThreads::UseThreads(uint32_t count) {
  context_.concurrency = count;
  context_.all_threads.resize(count);
  std::ranges::iota(context_.all_threads, 0);
}

void ClientThreads::StartPhase(GeneratorPtr generator, Instant at) {
  UseThreads(context_.steady);
  generator_ = std::move(generator);
  is_draining_ = false;
  slow_since_.reset();
  slow_time_ = Duration();
  not_before_ = Instant();
  queue_->SetAlarm(step_, at);
}

void ClientThreads::StartMainPhase(GeneratorPtr generator, Instant at) {
  StartPhase(std::move(generator), at);
  UseThreads(static_cast<uint32_t>(threads_.size()));
}

bool ClientThreads::BeginSurge(const std::string& id, Instant now) {
  if (context_.steady == context_.concurrency) return false;
  surges_.insert(id);
  context_.surge_since = now;
  StepBy(now);
  return true;
}

void ClientThreads::EndSurges(const std::set<std::string>& ids) {
  for (const std::string& id : ids) surges_.erase(id);
  if (surges_.empty()) context_.surge_since.reset();
}

void ClientThreads::StartProbes(GeneratorPtr generator, Instant at) {
  is_probing_ = true;
  watch_.BeginProbes();
  StartPhase(std::move(generator), at);
}

void ClientThreads::ChangePace(Instant now) {
  if (slow_since_.has_value()) slow_time_ = slow_time_ + (now - *slow_since_);
  slow_since_ = slow_since_.has_value() ? std::nullopt : std::optional(now);
  not_before_ = Instant();
  queue_->SetAlarm(step_, now);
}

GeneratorContext& ClientThreads::Refresh(Instant now) {
  // Of the run, before any reseed: what clients do is not left to chance (docs/reference/file-formats.md).
  context_.seed = decisions_->seed();
  context_.now = now;
  context_.is_slow = slow_since_.has_value();
  context_.slow_time = slow_time_ + (now - slow_since_.value_or(now));
  context_.free_threads.clear();
  for (size_t i = 0; i < context_.concurrency; ++i) {
    const Thread& thread = threads_[i < context_.steady ? (cursor_ + i) % context_.steady : i];
    if (!thread.busy) context_.free_threads.push_back(static_cast<int32_t>(thread.index));
    context_.process_of[thread.index] = thread.process;
  }
  return context_;
}

// An override may name the thread of an operation, and with it the node. Otherwise the removal of one operation would
// move later operations to other nodes.
Generated ClientThreads::NextOperation(Instant now) {
  GeneratorContext& context = Refresh(now);
  Generated next = is_draining_ ? Exhausted{} : generator_->Next(context);
  const Emit* const emit = std::get_if<Emit>(&next);
  if (emit == nullptr || is_probing_ || emit->is_required) return next;
  const uint64_t key = KeyOf(*emit);
  const int64_t client = decisions_->OverrideOf(kClientKind, key, now);
  if (client <= 0) return next;
  decisions_->Choose(kClientKind, key, now, client, [](Draw&) { return int64_t{0}; });  // marks it as matched
  const auto thread = std::ranges::find(context.free_threads, (client - 1) % context.concurrency);
  if (thread == context.free_threads.end()) return Pending{};
  std::rotate(context.free_threads.begin(), thread, context.free_threads.end());
  next = generator_->Next(context);
  const bool is_same = std::holds_alternative<Emit>(next) && KeyOf(std::get<Emit>(next)) == key;
  return is_same ? next : generator_->Next(Refresh(now));
}

bool ClientThreads::Step(Instant now) {
  Generated next = NextOperation(now);
  if (Emit* emit = std::get_if<Emit>(&next)) {
    // An override may say when it is invoked, whatever became of the operations before it.
    const Instant forced =
        is_probing_ || emit->is_required ? now : Instant(decisions_->OverrideOf(kOperationKind, KeyOf(*emit), now));
    const Instant at = std::max(emit->time, forced > Instant(1) ? forced : std::max(forced, not_before_));
    if (at > now) {
      queue_->SetAlarm(step_, at);
      return false;
    }
    Dispatch(*std::move(emit), now);
    // One operation an event: what completes at this instant is taken before the generator is asked again.
    queue_->SetAlarm(step_, now);
    return false;
  }
  if (const Pending* pending = std::get_if<Pending>(&next)) {
    if (pending->until != Instant::Max()) {
      CHECK_THAT(pending->until > now, "a generator is pending until an instant that has passed");
      queue_->SetAlarm(step_, pending->until);
    }
    return false;
  }
  return context_.free_threads.size() == context_.concurrency;
}

void ClientThreads::Dispatch(Emit emit, Instant now) {
  CHECK(emit.thread >= 0 && static_cast<size_t>(emit.thread) < threads_.size());
  Thread& thread = threads_[static_cast<size_t>(emit.thread)];
  CHECK(!thread.busy);
  generator_->Taken(context_, emit);
  cursor_ = (cursor_ + 1) % context_.steady;
  if (!idle_faults_.empty() && !is_probing_ && !emit.is_required) {
    not_before_ = now + Seconds(1);  // some generators have no gaps
    return;
  }
  // Each is worth recording, as it is what one removes: -1 is no operation's value.
  const bool invoked = is_probing_ || emit.is_required ||
                       decisions_->Choose(kOperationKind, KeyOf(emit), now, -1, [](Draw&) { return int64_t{1}; }) != 0;
  if (!invoked) return;
  if (slow_since_.has_value()) not_before_ = now + (now - *slow_since_) / kOperationsPerSlowdown;
  if (emit.deferred) std::tie(emit.f, emit.value) = emit.deferred();

  OpenClient(thread, now);
  thread.busy = true;
  thread.requests = 0;
  thread.patience = emit.patience;
  thread.op = Op();
  thread.op.process = thread.process;
  thread.op.type = OpType::kInvoke;
  thread.op.final = emit.final;
  thread.op.recovery = is_probing_;
  thread.op.f = emit.f;
  thread.op.value = std::move(emit.value);
  thread.op.index = OpIndex(static_cast<uint32_t>(ops_.size()));
  thread.op.time = now;
  watch_.OnInvoke(emit.f.text());
  ops_.push_back(thread.op);
  ++operations_;
  generator_->Update(Refresh(now), thread.op, emit.thread);
  Act(thread, thread.client->Invoke(thread.op), now);
}

// A process gets its client, and the client its endpoint, with the first operation.
void ClientThreads::OpenClient(Thread& thread, Instant now) {
  if (thread.client != nullptr) return;
  const uint32_t server = thread.index % static_cast<uint32_t>(servers_.size());
  ClientContext context;
  context.node = (*nodes_)[servers_[server].value()];
  for (const NodeId node : servers_) context.nodes.push_back((*nodes_)[node.value()]);
  context.process = thread.process;
  context.thread = thread.index;
  const uint32_t number = static_cast<uint32_t>(thread.process.value()) + 1;
  context.name = ClientName(number);
  context.is_of_surges = thread.index >= context_.steady;
  if (number > threads_.size()) context.replaces = ClientName(number - static_cast<uint32_t>(threads_.size()));
  thread.client = spec_.make(context);
  CHECK(thread.client != nullptr);
  const uint32_t sender_index = static_cast<uint32_t>(nodes_->size()) + number;
  thread.endpoint = transit_->AddEndpoint(context.name, NodeRole::kClient, sender_index, now);
  thread.next_msg_id = 1;
  thread.given_up.clear();
  thread_of_.resize(thread.endpoint.value() + 1, -1);
  thread_of_[thread.endpoint.value()] = static_cast<int32_t>(thread.index);
}

void ClientThreads::Act(Thread& thread, ClientAction action, Instant now) {
  if (Rpc* rpc = std::get_if<Rpc>(&action)) {
    SendRequest(thread, std::move(*rpc), now);
  } else {
    Complete(thread, std::get<Completion>(std::move(action)), now);
  }
}

void ClientThreads::SendRequest(Thread& thread, Rpc rpc, Instant now) {
  const uint32_t slot = transit_->Acquire();
  Message& message = transit_->at(slot);
  message.src = thread.endpoint;
  message.dest = servers_[thread.index % servers_.size()];
  if (!rpc.dest.empty()) {
    CHECK_THAT(transit_->roster().Find(rpc.dest, &message.dest), "a client sends to an unknown node: " + rpc.dest);
  }
  ++thread.requests;
  thread.asks_driver = !rpc.dest.empty();
  thread.awaited = thread.next_msg_id++;
  thread.request = std::move(rpc.body);
  SetRequestBody(thread.request, thread.awaited, &message);
  thread.sent = transit_->Send(slot, thread.endpoint, now, rpc.is_ordered);
  thread.due = now + spec_.rpc_timeout + (thread.op.final ? spec_.final_extra : Duration());
  queue_->SetAlarm(thread.timeout, std::max(thread.due, now + thread.patience));
}

void ClientThreads::OnMessage(uint32_t slot, Instant now) {
  const Message& message = transit_->at(slot);
  const size_t dest = message.dest.value();
  if (dest >= thread_of_.size() || thread_of_[dest] < 0) return;
  Thread& thread = threads_[static_cast<size_t>(thread_of_[dest])];
  absl::StatusOr<Json> reply = ParseJson(message.body);
  CHECK_THAT(reply.ok(), "a validated body is not JSON: " + message.body);
  const Json* in_reply_to = reply->Find("in_reply_to");
  if (!thread.busy || in_reply_to == nullptr || !(*in_reply_to == Json(thread.awaited))) {
    return Unasked(thread, message, *reply, now);
  }
  queue_->ClearAlarm(thread.timeout);
  ClientAction action = thread.client->OnReply(thread.op, thread.request, *std::move(reply));
  if (Completion* completion = std::get_if<Completion>(&action); completion != nullptr && completion->fault) {
    Blame(thread, message.src, *std::move(completion->fault), now);
  }
  Act(thread, std::move(action), now);
}

void ClientThreads::Unasked(Thread& thread, const Message& message, const Json& body, Instant now) {
  const Json* in_reply_to = body.Find("in_reply_to");
  const bool is_request = in_reply_to != nullptr && in_reply_to->is_int() && in_reply_to->AsInt() > 0 &&
                          static_cast<uint64_t>(in_reply_to->AsInt()) < thread.next_msg_id;
  // A reply after the time-out is late, and no fault.
  if (is_request && thread.given_up.erase(static_cast<uint64_t>(in_reply_to->AsInt())) > 0) return;
  const char* const what = is_request                ? "second-reply"
                           : in_reply_to == nullptr ? "reply-to-nothing"
                                                    : "reply-to-nobody";
  Json facts = Json::ObjectOf(
      {{"what", what}, {"client", transit_->roster().name(message.dest)}, {"received", Excerpt(message.body)}});
  if (in_reply_to != nullptr) facts.Set("request", in_reply_to->Dump());
  Blame(thread, message.src, {is_request ? "second-reply" : "reply-to-nobody", std::move(facts), false}, now);
}

// A node may answer for another, so the sender is to blame; unless it gave a client's name, as one that forwards does.
void ClientThreads::Blame(const Thread& thread, NodeId source, ReplyFault fault, Instant now) {
  const bool is_server = source.value() < nodes_->size();
  const NodeId node = is_server ? source : servers_[thread.index % servers_.size()];
  findings_->Add(node, {now, transit_->roster().name(node), std::move(fault.kind), std::move(fault.facts),
                        fault.invalidates});
}

void ClientThreads::OnTimeout(uint32_t index, Instant now) {
  Thread& thread = threads_[index];
  CHECK(thread.busy);
  thread.given_up.insert(thread.awaited);
  Act(thread, thread.client->OnTimeout(thread.op, thread.request), now);
}

void ClientThreads::OnRefused(NodeId src, MessageId id, Instant now) {
  if (src.value() >= thread_of_.size() || thread_of_[src.value()] < 0) return;
  Thread& thread = threads_[static_cast<size_t>(thread_of_[src.value()])];
  if (!thread.busy || thread.sent != id) return;
  queue_->ClearAlarm(thread.timeout);
  Json refusal = Json::ObjectOf({{"type", "error"}, {"code", kTemporarilyUnavailable}, {"text", kConnectionRefused}});
  ClientAction action = thread.client->OnReply(thread.op, thread.request, std::move(refusal));
  // After an earlier request, only the client knows whether the operation may have had an effect.
  if (std::holds_alternative<Completion>(action) && thread.requests == 1) {
    action = Completion{OpType::kFail, thread.op.value, kConnectionRefused, Json()};
  }
  if (Completion* completion = std::get_if<Completion>(&action)) completion->answer = Answer::kNone;
  Act(thread, std::move(action), now);
}

// A library may call any error a definite failure, so the packets decide whether the system has responded. They are
// those of the client's own node, unless the driver has not tried that node.
Answer ClientThreads::AnswerOf(const Thread& thread, const Op& op, Answer reported) const {
  if (spec_.is_served) return spec_.is_served(op) ? Answer::kServed : Answer::kRefused;
  if (op.type == OpType::kOk) return Answer::kServed;
  if (!thread.asks_driver) return reported;
  DriverTraffic latest;
  for (const auto& [node, traffic] : driver_traffic_) {
    const bool is_own = node == servers_[thread.index % servers_.size()].value() && traffic.request >= op.time;
    latest = is_own ? traffic : DriverTraffic{std::max(latest.request, traffic.request),
                                              std::max(latest.response, traffic.response)};
    if (is_own) break;
  }
  const bool has_response = latest.response >= op.time;
  if (!has_response && latest.request >= op.time) return Answer::kNone;
  // The exception of an operation that has never worked may be a mistake in the workload.
  if (reported == Answer::kNone && !watch_.AnsweredKinds().contains(std::string(op.f.text()))) return Answer::kDeclined;
  return has_response || reported == Answer::kDeclined ? reported : Answer::kNone;
}

void ClientThreads::Complete(Thread& thread, Completion completion, Instant now) {
  CHECK(completion.type != OpType::kInvoke);
  Op op = std::move(thread.op);
  op.type = completion.type;
  const Json arguments = std::exchange(op.value, std::move(completion.value));
  op.error = std::move(completion.error);
  op.exception = std::move(completion.exception);
  watch_.OnCompletion(op.f.text(), IsAnswered(op) || thread.requests == 0);
  if (thread.requests > 0) {
    using enum Attempt::Wait;
    const bool is_overdue = now >= thread.due;
    const Answer answer = AnswerOf(thread, op, completion.answer);
    const Attempt::Wait overdue = thread.patience == Duration()                  ? kCutShort
                                  : answer == Answer::kServed || IsRejection(op) ? kLate
                                                                                 : kInVain;
    const bool must_recover = spec_.must_recover && thread.index < context_.steady;
    watch_.Add({.node = static_cast<uint32_t>(thread.index % servers_.size()),
                .f = std::string(op.f.text()),
                .invoked = op.time,
                .is_served = spec_.is_served ? spec_.is_served(op) : IsAnswered(op),
                .error = op.error.is_null() ? op.exception.Field("class") : op.error,
                .is_rejected = completion.answer == Answer::kDeclined || IsRejection(op),
                .thread = must_recover ? std::optional(thread.index) : std::nullopt,
                .answer = is_overdue && overdue != kCutShort ? Answer::kNone : answer,
                .is_probe = is_probing_,
                .completed = now,
                .arguments = Hash64(arguments.Dump()),
                .wait = is_overdue ? overdue : kEnough});
  }
  Record(std::move(op), now);
  thread.busy = false;
  thread.request = Json();
  if (completion.type == OpType::kInfo) {
    thread.process = ProcessId(thread.process.value() + static_cast<int32_t>(threads_.size()));
    if (!spec_.reusable) {
      thread_of_[thread.endpoint.value()] = -1;
      thread.client = nullptr;
    }
  }
  generator_->Update(Refresh(now), ops_.back(), static_cast<int32_t>(thread.index));
  queue_->SetAlarm(step_, now);
}

// Two kinds of response are not operations. The harness checks the responses to setup requests. A response after the
// timeout is dropped, and its operation has an unknown outcome.
std::vector<Op> ClientThreads::TakeOps() {
  const auto is_completion = [](const Op& op) { return op.process != kNemesis && op.type != OpType::kInvoke; };
  const int64_t in_flight = std::ranges::count(threads_, true, &Thread::busy);
  CHECK_THAT(std::cmp_equal(std::ranges::count_if(ops_, is_completion) + in_flight, operations_),
             "a completed operation is missing from the history");
  return std::move(ops_);
}

void ClientThreads::RecordNemesis(Atom f, Json asked, Json done, Instant now) {
  Op op;
  op.process = kNemesis;
  op.type = OpType::kInfo;
  op.f = f;
  op.value = std::move(asked);
  Record(op, now);
  op.value = std::move(done);
  Record(std::move(op), now);
}

void ClientThreads::Record(Op op, Instant now) {
  op.index = OpIndex(static_cast<uint32_t>(ops_.size()));
  op.time = now;
  ops_.push_back(std::move(op));
}

}  // namespace gyre
