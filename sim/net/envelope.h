// Envelope: a node's line of output, validated once at the door and turned into a Message; and the line that a
// message's destination reads. The hot path of a run: no allocation beyond the message's own body.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/base/json.h"
#include "sim/history/message.h"

namespace gyre {

// The kind and the facts of the finding for a line that is not a valid message, or that deserves a warning.
struct LineProblem {
  const char* kind = "";
  Json facts;
  bool is_warning = false;  // the message was read all the same
};

// Reads lines. Keeps the parser and its buffers, which grow to the longest line. One thread.
class EnvelopeReader {
 public:
  // `roster` is borrowed.
  EnvelopeReader(const Roster* roster, size_t max_line_bytes);
  ~EnvelopeReader();

  // Reads `line`, written by `writer`, into `message` (all but its id), or says what is wrong with it.
  //
  // src may be missing or null (programs that do not know their name yet): then it is the writer. It may be a
  // client's name, too: programs that forward a client's request let the reply go straight to the client. A server
  // may also give another server's name, as in Maelstrom, and gets a warning. Its message to a client then keeps the
  // writer as src, so that a wrong reply names the node that wrote it. An "id" and unknown keys are ignored.
  std::optional<LineProblem> Read(NodeId writer, std::string_view line, Message* message);

 private:
  struct State;

  const Roster* roster_;
  size_t max_line_bytes_;
  std::unique_ptr<State> state_;
};

// Makes `body` with that msg_id the message's body, and sets its type and content hash. REQUIRES: an object without
// msg_id.
void SetRequestBody(const Json& body, uint64_t msg_id, Message* message);

// Replaces `out` with the line that the destination reads: {"id":1,"src":"c1","dest":"n1","body":{...}}.
void FormatLine(const Message& message, const Roster& roster, std::string& out);

// The first bytes of a line for people: control characters and bytes that are not UTF-8 escaped, the rest counted.
std::string Excerpt(std::string_view line);

}  // namespace gyre
