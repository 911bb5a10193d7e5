#include "tools/containers/engine/http_server.h"

#include <llhttp.h>

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "sim/base/concat.h"
#include "sim/base/hex.h"
#include "sim/init/runtime_line.h"

namespace gyre::docker {
namespace {

// An archive's headers and padding come on top of its content.
constexpr size_t kMaxBodyBytes = 2 * kMaxArchiveBytes;

std::string QueryDecoded(absl::string_view text) { return PercentDecoded(absl::StrReplaceAll(text, {{"+", " "}})); }

std::string StatusLineOf(int status) {
  // llhttp has NOT_FOUND for "Not Found", which clients print in their errors.
  std::string reason = llhttp_status_name(static_cast<llhttp_status_t>(status));
  std::ranges::replace(reason, '_', ' ');
  for (size_t i = 1; i < reason.size() && status != HTTP_STATUS_OK; ++i) {
    if (reason[i - 1] != ' ') reason[i] = absl::ascii_tolower(reason[i]);
  }
  return Concat("HTTP/1.1 ", status, " ", reason, "\r\n");
}

}  // namespace

class HttpConnection : public std::enable_shared_from_this<HttpConnection> {
 public:
  HttpConnection(const Packet& syn, const HttpHooks* hooks) : syn_(syn), hooks_(hooks) {
    llhttp_init(&parser_, HTTP_REQUEST, &Settings());
    parser_.data = this;
  }

  void OnData(std::string_view bytes);
  void OnFin();
  void Send(std::string_view bytes);
  void OnResponseEnd(bool closes);
  bool is_over() const { return has_fin_ && is_closed_; }

 private:
  static HttpConnection& Of(llhttp_t* parser) { return *static_cast<HttpConnection*>(parser->data); }
  static const llhttp_settings_t& Settings();
  void OnRequestEnd();
  void Parse();
  void Close();

  const Packet syn_;
  const HttpHooks* hooks_;
  llhttp_t parser_ = {};
  std::string unparsed_;
  std::string target_;
  CallPtr reading_;
  CallPtr responding_;
  uint64_t received_ = 0;
  bool has_fin_ = false;
  bool is_closed_ = false;
};

const llhttp_settings_t& HttpConnection::Settings() {
  static const llhttp_settings_t kSettings = [] {
    llhttp_settings_t settings = {};
    settings.on_message_begin = [](llhttp_t* parser) {
      Of(parser).reading_ = std::make_shared<HttpCall>(Of(parser).weak_from_this());
      Of(parser).target_.clear();
      return 0;
    };
    settings.on_url = [](llhttp_t* parser, const char* bytes, size_t size) {
      Of(parser).target_.append(bytes, size);
      return 0;
    };
    settings.on_body = [](llhttp_t* parser, const char* bytes, size_t size) {
      HttpCall& call = *Of(parser).reading_;
      call.is_too_large = call.is_too_large || call.body.size() + size > kMaxBodyBytes;
      if (!call.is_too_large) call.body.append(bytes, size);
      return 0;
    };
    settings.on_message_complete = [](llhttp_t* parser) -> int {
      Of(parser).OnRequestEnd();
      return HPE_PAUSED;
    };
    return settings;
  }();
  return kSettings;
}

void HttpConnection::OnRequestEnd() {
  responding_ = std::move(reading_);
  HttpCall& call = *responding_;
  call.client_port = syn_.src_port;
  call.method = llhttp_method_name(static_cast<llhttp_method_t>(parser_.method));
  call.wants_upgrade = parser_.upgrade != 0;
  call.closes = llhttp_should_keep_alive(&parser_) == 0;
  const std::pair<absl::string_view, absl::string_view> parts = absl::StrSplit(target_, absl::MaxSplits('?', 1));
  call.path = PercentDecoded(ToStd(parts.first));
  for (const absl::string_view each : absl::StrSplit(parts.second, '&', absl::SkipEmpty())) {
    const std::pair<absl::string_view, absl::string_view> parameter = absl::StrSplit(each, absl::MaxSplits('=', 1));
    call.query.try_emplace(QueryDecoded(parameter.first), QueryDecoded(parameter.second));
  }
}

void HttpConnection::Parse() {
  if (responding_ == nullptr && !unparsed_.empty() && !is_closed_) {
    const llhttp_errno_t error = llhttp_execute(&parser_, unparsed_.data(), unparsed_.size());
    unparsed_.erase(0, error == HPE_PAUSED ? llhttp_get_error_pos(&parser_) - unparsed_.data() : unparsed_.size());
    if (responding_ != nullptr) {
      llhttp_reset(&parser_);
      hooks_->handle(CallPtr(responding_));
    } else if (error != HPE_OK) {
      Send(Concat(StatusLineOf(HTTP_STATUS_BAD_REQUEST), "Connection: close\r\n\r\n"));
      Close();
    }
  }
  if (responding_ == nullptr || !responding_->is_hijacked() || unparsed_.empty()) return;
  const std::string input = std::exchange(unparsed_, {});
  if (responding_->on_input) responding_->on_input(input);
}

void HttpConnection::OnData(std::string_view bytes) {
  constexpr uint64_t kReportEvery = 256 << 10;  // bytes; the sender's window is much larger
  const bool reports = received_ / kReportEvery != (received_ + bytes.size()) / kReportEvery;
  received_ += bytes.size();
  if (reports) {
    Packet took = AnswerTo(syn_, Packet::Kind::kTook);
    took.taken = received_;
    hooks_->send(std::move(took));
  }
  if (syn_.dest_port == kRyukPort) {
    for (ptrdiff_t lines = std::ranges::count(bytes, '\n'); lines > 0; --lines) Send("ACK\n");
    return;
  }
  unparsed_.append(bytes);
  Parse();
}

// A client ends the input of a raw stream in this way, and then still reads the output.
void HttpConnection::OnFin() {
  has_fin_ = true;
  if (responding_ == nullptr || !responding_->is_hijacked()) return Close();
  if (responding_->on_input) responding_->on_input("");
}

void HttpConnection::Send(std::string_view bytes) {
  constexpr size_t kPacketBytes = 256 << 10;
  for (size_t at = 0; at < bytes.size() && !is_closed_; at += kPacketBytes) {
    Packet data = AnswerTo(syn_, Packet::Kind::kData);
    data.bytes = bytes.substr(at, kPacketBytes);
    hooks_->send(std::move(data));
  }
}

void HttpConnection::Close() {
  if (!std::exchange(is_closed_, true)) hooks_->send(AnswerTo(syn_, Packet::Kind::kFin));
}

void HttpConnection::OnResponseEnd(bool closes) {
  responding_ = nullptr;
  if (closes) return Close();
  if (!unparsed_.empty()) hooks_->defer([self = shared_from_this()] { self->Parse(); });
}

std::string HttpCall::Query(const std::string& name) const {
  const auto found = query.find(name);
  return found == query.end() ? "" : found->second;
}

bool HttpCall::Flag(const std::string& name) const {
  const std::string value = absl::AsciiStrToLower(Query(name));
  return !value.empty() && value != "0" && value != "no" && value != "false" && value != "none";
}

void HttpCall::Send(std::string_view bytes) {
  if (held_.has_value()) held_->append(bytes);
  if (!held_.has_value() && is_open()) connection_.lock()->Send(bytes);
}

void HttpCall::Release() {
  Send(std::exchange(held_, std::nullopt).value_or(""));
  if (holds_end_) End();
}

void HttpCall::Respond(int status, std::string_view content, std::string_view headers) {
  const bool has_type = content.empty() || absl::StrContains(ToAbsl(headers), "Content-Type:");
  const bool has_length = status != HTTP_STATUS_NO_CONTENT && status != HTTP_STATUS_NOT_MODIFIED;
  Send(Concat(StatusLineOf(status), headers, has_type ? "" : "Content-Type: application/json\r\n",
              has_length ? Concat("Content-Length: ", content.size(), "\r\n") : "", "\r\n",
              method == "HEAD" ? "" : content));
  End();
}

void HttpCall::BeginChunks(std::string_view content_type) {
  is_chunked_ = true;
  Send(Concat(StatusLineOf(HTTP_STATUS_OK), "Content-Type: ", content_type, "\r\nTransfer-Encoding: chunked\r\n\r\n"));
}

void HttpCall::Hijack(std::string_view content_type) {
  is_hijacked_ = true;
  Send(
      Concat(wants_upgrade ? "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n" : "HTTP/1.1 200 OK\r\n",
             "Content-Type: ", content_type, "\r\n\r\n"));
}

void HttpCall::Write(std::string_view bytes) {
  if (bytes.empty()) return;
  Send(is_chunked_ ? absl::StrCat(absl::Hex(bytes.size()), "\r\n", ToAbsl(bytes), "\r\n") : std::string(bytes));
}

void HttpCall::End() {
  holds_end_ = held_.has_value();
  if (holds_end_) return;
  if (is_chunked_) Send("0\r\n\r\n");
  if (!is_open()) return;
  has_ended_ = true;
  connection_.lock()->OnResponseEnd(closes || is_hijacked_);
}

void HttpServer::OnPacket(const Packet& packet) {
  if (packet.kind == Packet::Kind::kSyn && (packet.dest_port == kApiPort || packet.dest_port == kRyukPort)) {
    connections_[packet.connection] = std::make_shared<HttpConnection>(packet, &hooks_);
    return hooks_.send(AnswerTo(packet, Packet::Kind::kAccept));
  }
  const auto found = connections_.find(packet.connection);
  if (packet.kind == Packet::Kind::kDatagram || found == connections_.end()) {
    if (Packet answer; Decline(packet, &answer)) hooks_.send(std::move(answer));
    return;
  }
  HttpConnection& connection = *found->second;
  if (packet.kind == Packet::Kind::kData) connection.OnData(packet.bytes);
  if (packet.kind == Packet::Kind::kFin) connection.OnFin();
  if (packet.kind == Packet::Kind::kReset || connection.is_over()) connections_.erase(found);
}

}  // namespace gyre::docker
