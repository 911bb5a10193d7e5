#include "sim/loop/harness.h"

#include <algorithm>

#include "sim/base/check.h"
#include "sim/clients/client.h"
#include "sim/net/envelope.h"

namespace gyre {

Harness::Harness(const SimulationConfig* config, std::vector<SetupRequest> setup, EventQueue* queue, Transit* transit,
                 Servers* servers, Findings* findings)
    : config_(config),
      setup_(std::move(setup)),
      queue_(queue),
      transit_(transit),
      servers_(servers),
      findings_(findings),
      endpoint_(transit->AddEndpoint("c0", NodeRole::kClient, static_cast<uint32_t>(config->nodes.size()), Instant())),
      timeout_(queue->MakeAlarm("harness", TimeOut{kHarnessThread})) {
  for (const SetupRequest& request : setup_) {
    const auto& nodes = config_->nodes;
    CHECK_THAT(std::count(nodes.begin(), nodes.end(), request.node) == 1, "setup for an unknown node: " + request.node);
  }
}

void Harness::BeginRound(Instant now) {
  requests_.clear();
  timed_out_ = false;
  queue_->SetAlarm(timeout_, now + config_->init_timeout);
}

Harness::Request Harness::Send(uint32_t node, const Json& body, std::string expect, Instant now) {
  const Json* type = body.Find("type");
  CHECK(type != nullptr && type->is_string());
  Request request;
  request.node = node;
  request.msg_id = next_msg_id_++;
  request.type = type->AsString();
  request.expect = std::move(expect);
  const uint32_t slot = transit_->Acquire();
  Message& message = transit_->at(slot);
  message.src = endpoint_;
  message.dest = NodeId(node);
  SetRequestBody(body, request.msg_id, &message);
  const MessageId id = transit_->Send(slot, endpoint_, now);
  if (request.type == "init") servers_->SetInit(node, id);
  return request;
}

Harness::Request Harness::SendInit(uint32_t node, bool joins, Instant now) {
  Json::Array names;
  for (const std::string& name : config_->nodes) names.emplace_back(name);
  Json init = Json::ObjectOf({{"type", "init"}, {"node_id", config_->nodes[node]}, {"node_ids", names}});
  if (joins) init.Set("joins", true);
  return Send(node, init, "init_ok", now);
}

void Harness::SendSetup(uint32_t node, std::vector<Request>* requests, Instant now) {
  for (const SetupRequest& request : setup_) {
    const bool is_init = request.expect == "init_ok";
    if (request.node != config_->nodes[node] || is_init) continue;
    if (request.starts_program) servers_->StaggerStart(node, now);
    requests->push_back(Send(node, request.body, request.expect, now));
  }
}

bool Harness::IsLate(uint32_t node) const {
  return std::any_of(setup_.begin(), setup_.end(), [&](const SetupRequest& request) {
    return request.node == config_->nodes[node] && request.expect == "init_ok";
  });
}

void Harness::SendInit(Instant now) {
  BeginRound(now);
  for (uint32_t i = 0; i < config_->nodes.size(); ++i) {
    if (!IsLate(i)) requests_.push_back(SendInit(i, false, now));
  }
}

void Harness::SendSetup(Instant now) {
  BeginRound(now);
  for (const SetupRequest& request : setup_) {
    const auto found = std::find(config_->nodes.begin(), config_->nodes.end(), request.node);
    requests_.push_back({.node = static_cast<uint32_t>(found - config_->nodes.begin())});
  }
  sets_up_ = true;
  awaits_report_ = config_->setup_report > Duration();
  SendNext(now);
}

absl::Status Harness::StartDriver(Instant now) {
  has_started_driver_ = true;
  const absl::StatusOr<uint32_t> driver = servers_->StartDriver(now);
  if (!driver.ok()) return driver.status();
  BeginRound(now);
  sets_up_ = awaits_report_ = false;
  const Json::Array asked(config_->asked.begin(), config_->asked.end());
  const Json init = Json::ObjectOf({{"type", "init"}, {"node_id", config_->driver}, {"node_ids", asked}});
  requests_.push_back(Send(*driver, init, "init_ok", now));
  return absl::OkStatus();
}

void Harness::SendNext(Instant now) {
  if (!sets_up_) return;
  const auto is_done = [&](size_t i) { return requests_[i].answered && requests_[i].wrong.empty(); };
  for (size_t i = 0; i < setup_.size(); ++i) {
    const std::vector<size_t>& after = setup_[i].after;
    if (requests_[i].msg_id != 0 || !std::all_of(after.begin(), after.end(), is_done)) continue;
    const uint32_t node = requests_[i].node;
    if (setup_[i].starts_program) servers_->StaggerStart(node, now);
    requests_[i] = setup_[i].expect == "init_ok" ? SendInit(node, false, now)
                                                 : Send(node, setup_[i].body, setup_[i].expect, now);
  }
  const auto is_open = [](const Request& request) { return !request.answered; };
  if (awaits_report_ && std::none_of(requests_.begin(), requests_.end(), is_open)) {
    queue_->SetAlarm(timeout_, now + config_->setup_report);
  }
}

// The round keeps its deadline, so a service that always exits does not start forever.
void Harness::RepeatRound(uint32_t node, Instant now) {
  if (sets_up_ && !IsLate(node)) SendInit(node, false, now);
  for (Request& request : requests_) {
    if (request.node == node) request = sets_up_ ? Request{.node = node} : SendInit(node, false, now);
  }
  SendNext(now);
}

void Harness::Revive(uint32_t node, bool joins, Instant now) {
  const auto is_open = [&](const Request& request) { return request.node == node && Awaited(request); };
  if (std::ranges::any_of(requests_, is_open)) return RepeatRound(node, now);
  std::erase_if(revivals_, [&](const Revival& revival) { return revival.node == node; });
  revivals_.push_back({node, servers_->faults(node), now + config_->init_timeout, {SendInit(node, joins, now)}});
  ArmRevivals(now);
}

bool Harness::IsReviving(uint32_t node) const {
  return std::any_of(revivals_.begin(), revivals_.end(), [&](const Revival& revival) { return revival.node == node; });
}

void Harness::CheckHealth(uint32_t node, Duration limit, Instant now) {
  const Json body = Json::ObjectOf({{"type", "check"}, {"until", "healthy"}, {"limit_ms", limit.ns() / 1'000'000}});
  health_checks_.push_back(Send(node, body, "check_ok", now));
}

bool Harness::awaits_health() const {
  return std::any_of(health_checks_.begin(), health_checks_.end(),
                     [&](const Request& check) { return !check.answered && servers_->death(check.node).empty(); });
}

std::vector<std::pair<uint32_t, Json>> Harness::Unhealthy() const {
  std::vector<std::pair<uint32_t, Json>> unhealthy;
  for (const Request& check : health_checks_) {
    if (!check.wrong.empty()) unhealthy.emplace_back(check.node, check.why);
  }
  return unhealthy;
}

bool Harness::IsLeaving(uint32_t node) const {
  return std::any_of(leaving_.begin(), leaving_.end(), [&](const Leaving& leaving) {
    return leaving.request.node == node && leaving.incarnation == servers_->incarnation(node);
  });
}

void Harness::AskToLeave(uint32_t node, Instant now, std::function<void(Instant)> then) {
  const auto of_node = [&](const Leaving& leaving) { return leaving.request.node == node; };
  if (!IsLeaving(node)) {
    std::erase_if(leaving_, of_node);
    const Json body = Json::ObjectOf({{"type", "leave"}});
    leaving_.push_back({Send(node, body, "leave_ok", now), servers_->incarnation(node), {}});
  }
  std::find_if(leaving_.begin(), leaving_.end(), of_node)->then = std::move(then);
}

// An error means that it stays. That is no fault of the node's.
void Harness::OnLeaveAnswered(const Leaving& leaving, const Json& answer, Instant now) {
  const uint32_t node = leaving.request.node;
  if (leaving.request.wrong.empty()) return leaving.then(now);
  const Json* code = answer.Find("code");
  if (code == nullptr || *code != Json(kNotSupported)) return;
  Json facts = Json::ObjectOf({{"what", "stays"}, {"received", leaving.request.wrong}});
  findings_->Add(servers_->node_ids()[node], {now, config_->nodes[node], "leave", std::move(facts), false});
}

void Harness::ArmRevivals(Instant now) {
  // What a fault befell will not answer, and is not blamed for it.
  std::erase_if(revivals_, [&](const Revival& revival) {
    return servers_->faults(revival.node) != revival.faults || !servers_->death(revival.node).empty();
  });
  Instant next = Instant::Max();
  for (const Revival& revival : revivals_) next = std::min(next, revival.deadline);
  if (next == Instant::Max()) return queue_->ClearAlarm(timeout_);
  queue_->SetAlarm(timeout_, std::max(next, now));
}

void Harness::OnTimeout(Instant now) {
  timed_out_ = true;
  ArmRevivals(now);
  for (const Revival& revival : revivals_) {
    for (const Request& request : revival.requests) {
      if (revival.deadline <= now && !request.answered) Blame(revival, request, now);
    }
  }
  std::erase_if(revivals_, [&](const Revival& revival) { return revival.deadline <= now; });
  ArmRevivals(now);
}

void Harness::Blame(const Revival& revival, const Request& request, Instant now) {
  Json facts = Json::ObjectOf({{"request", request.type}, {"expected", request.expect}});
  if (request.answered) {
    facts.Set("what", "wrong-after-restart");
    facts.Set("received", request.wrong);
  } else {
    facts.Set("what", "silent-after-restart");
    facts.Set("limit_ns", config_->init_timeout.ns());
  }
  findings_->Add(servers_->node_ids()[revival.node],
                 {now, config_->nodes[revival.node], "restart", std::move(facts), true, request.type});
}

// An answer that a node gave after it was started again.
void Harness::OnRevivalMessage(Revival& revival, const Request& request, Instant now) {
  if (!request.wrong.empty()) Blame(revival, request, now);
  const bool was_init = request.type == "init" && request.wrong.empty();
  if (was_init) SendSetup(revival.node, &revival.requests, now);
}

void Harness::OnNews(NodeId src, const Json& body, Instant now) {
  const Json* type = body.Find("type");
  if (type == nullptr || src.value() >= config_->nodes.size()) return;
  // What a dead node said last is no longer so.
  if (*type == Json("leads")) servers_->SetLeads(src.value(), servers_->death(src.value()).empty(), now);
  if (*type == Json("follows")) servers_->SetLeads(src.value(), false, now);
  if (*type == Json("program_ended")) final_checks_.erase(src.value());
  const Json* seconds = body.Find("seconds");
  if (*type != Json("stop_faults") || seconds == nullptr || !seconds->is_int() || !stop_faults_) return;
  const Duration quiet = Seconds(std::clamp<int64_t>(seconds->AsInt(), 0, 1'000'000));
  if (takes_checks_ && body.Find("by_program") != nullptr) {
    final_checks_[src.value()] = {servers_->incarnation(src.value()), now + quiet};
  }
  stop_faults_(quiet, now);
  Send(src.value(), Json::ObjectOf({{"type", "faults_stopped"}}), "", now);
}

std::vector<std::pair<uint32_t, Instant>> Harness::OpenChecks(Instant now) const {
  std::vector<std::pair<uint32_t, Instant>> open;
  for (const auto& [node, check] : final_checks_) {
    const bool is_running = servers_->death(node).empty() && servers_->incarnation(node) == check.incarnation;
    if (is_running && now < check.until) open.emplace_back(node, check.until);
  }
  return open;
}

void Harness::OnStray(NodeId src, const Json& body, std::string_view text) {
  const Json* type = body.Find("type");
  const auto meant = std::find_if(requests_.begin(), requests_.end(), [&](const Request& request) {
    return !request.answered && NodeId(request.node) == src && type != nullptr &&
           *type == Json(request.expect);
  });
  if (meant == requests_.end() || !meant->stray.is_null()) return;
  const Json* in_reply_to = body.Find("in_reply_to");
  const char* const what = in_reply_to == nullptr    ? "answer-to-nothing"
                           : in_reply_to->is_string() ? "answer-to-string"
                                                      : "answer-to-another";
  meant->stray = Json::ObjectOf({{"what", what}, {"received", Excerpt(text)}, {"msg_id", meant->msg_id}});
}

void Harness::OnMessage(uint32_t slot, Instant now) {
  const std::string text = transit_->at(slot).body;  // the slot may move
  const NodeId src = transit_->at(slot).src;
  const absl::StatusOr<Json> body = ParseJson(text);
  CHECK_THAT(body.ok(), "a validated body is not JSON: " + text);
  const Json* in_reply_to = body->Find("in_reply_to");
  if (in_reply_to == nullptr) {
    OnStray(src, *body, text);
    return OnNews(src, *body, now);
  }
  bool is_own = false;  // the reply to a request to that node
  const auto take = [&](Request& request) {
    if (!(*in_reply_to == Json(request.msg_id))) return false;
    is_own = is_own || NodeId(request.node) == src;
    if (request.answered) return false;
    request.answered = true;
    const Json* type = body->Find("type");
    if (type == nullptr || *type != Json(request.expect)) request.wrong = Excerpt(text);
    if (const Json* why = body->Find("text"); why != nullptr) request.why = *why;
    return true;
  };
  for (size_t i = 0; i < requests_.size(); ++i) {
    if (take(requests_[i])) SendNext(now);
  }
  for (Revival& revival : revivals_) {
    for (size_t i = 0; i < revival.requests.size(); ++i) {
      if (take(revival.requests[i])) OnRevivalMessage(revival, Request(revival.requests[i]), now);
    }
  }
  for (Request& check : health_checks_) take(check);
  const auto left = std::find_if(leaving_.begin(), leaving_.end(), [&](Leaving& asked) { return take(asked.request); });
  if (left != leaving_.end()) {
    OnLeaveAnswered(*left, *body, now);
    leaving_.erase(left);
  }
  if (!is_own) OnStray(src, *body, text);
  const auto done = [](const Request& request) { return request.answered; };
  std::erase_if(revivals_, [&](const Revival& revival) {
    return std::all_of(revival.requests.begin(), revival.requests.end(), done);
  });
  if (state() != State::kWaiting) ArmRevivals(now);
}

bool Harness::Awaited(const Request& request) const {
  const bool can_answer = servers_->death(request.node).empty() || servers_->HasExcusedRestart(request.node);
  return !request.answered && !timed_out_ && can_answer;
}

Harness::State Harness::state() const {
  bool failed = false;
  bool all_sent = true;
  for (const Request& request : requests_) {
    all_sent = all_sent && request.msg_id != 0;
    if (request.msg_id == 0) continue;
    if (Awaited(request)) return State::kWaiting;
    if (!request.answered || !request.wrong.empty()) failed = true;
  }
  if (failed) return State::kFailed;
  const bool may_report = awaits_report_ && !timed_out_ && !servers_->assertions().setup_complete_at().has_value();
  return all_sent && !may_report ? State::kDone : State::kWaiting;
}

Json Harness::WhyNoAnswer(const Request& request) const {
  if (const Json& line = servers_->bad_line(request.node); !line.is_null()) {
    return Json::ObjectOf({{"what", "answer-no-message"}, {"wrote", line}});
  }
  const NodeProgress progress = servers_->progress(request.node);
  if (!progress.unfinished_line.empty()) {
    return Json::ObjectOf({{"what", "answer-without-newline"}, {"line", Excerpt(progress.unfinished_line)}});
  }
  const char* what = "no-answer";
  if (request.type == "init" && progress.sleeps) {
    what = "no-answer-in-sleep";
  } else if (request.type == "init" && progress.lines_read > 0 && !servers_->has_sent(request.node)) {
    what = "wrote-nothing";
  }
  return Json::ObjectOf({{"what", what}, {"limit_ns", config_->init_timeout.ns()}});
}

Json Harness::WhyUnready(const Request& request) const {
  if (request.answered) return Json::ObjectOf({{"what", "container-unready"}, {"why", request.why}});
  const std::string& death = servers_->death(request.node);
  if (!death.empty()) return Json::ObjectOf({{"what", "container-ended"}, {"how", death}});
  return Json::ObjectOf({{"what", "container-late"}, {"limit_ns", config_->init_timeout.ns()}});
}

Json Harness::FailureOf(const Request& request) const {
  const bool awaits_port = request.expect == "listen_ok";
  if (awaits_port && servers_->death(request.node).empty()) {
    return Json::ObjectOf({{"what", "server-not-listening"}, {"limit_ns", config_->init_timeout.ns()}});
  }
  if (awaits_port || request.expect == "await_ok") return WhyUnready(request);
  if (request.answered) return Json::ObjectOf({{"what", "wrong-answer"}, {"received", request.wrong}});
  if (const std::string& death = servers_->death(request.node); !death.empty()) {
    const auto is_served = [&](const SetupRequest& each) {
      return each.expect == "listen_ok" && each.node == transit_->roster().name(NodeId(request.node));
    };
    if (std::ranges::any_of(setup_, is_served)) return WhyUnready(request);  // a server knows nothing of init
    const bool forgot_to_read = request.type == "init" && death == "exit 0";
    return Json::ObjectOf({{"what", forgot_to_read ? "ended-without-reading" : "ended-early"}, {"how", death}});
  }
  return request.stray.is_null() ? WhyNoAnswer(request) : request.stray;
}

Json Harness::failure() const {
  Json::Array failures;
  for (const Request& request : requests_) {
    const bool was_sent = request.msg_id != 0;
    if (!was_sent || (request.answered && request.wrong.empty())) continue;
    Json failure = FailureOf(request);
    failure.Set("node", transit_->roster().name(NodeId(request.node)));
    failure.Set("request", request.type);
    failure.Set("expected", request.expect);
    failures.push_back(std::move(failure));
  }
  return Json::ObjectOf({{"what", "setup-failed"},
                         {"nodes", Json::Array(config_->nodes.begin(), config_->nodes.end())},
                         {"failures", std::move(failures)}});
}

}  // namespace gyre
