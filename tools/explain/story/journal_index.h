// JournalIndex: where each message and packet of a journal is, when it was under way and what it followed from, so that
// any window of a long run is drawn without reading the rest. Built once, in the order of the journal, and then only
// read: any thread. Bodies stay in the file.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "sim/history/journal.h"
#include "tools/explain/words/findings.h"

namespace gyre {

enum class Fate : uint8_t { kTaken, kLost, kUnderWay };

inline constexpr uint32_t kNoMessageIndex = UINT32_MAX;
inline constexpr uint32_t kNoEndpoint = UINT32_MAX;

// One message, or one packet between the nodes' TCP and UDP sockets. Messages that a network duplicates are one, ended
// by the first copy. TCP's acknowledgements are left out: no program sent them.
struct IndexedMessage {
  int64_t sent = 0;       // ns of the journal's time
  int64_t ended = 0;      // when it was taken or lost; of kUnderWay, `sent`
  uint64_t position = 0;  // of the record of its sending, in the file
  uint64_t id = 0;
  uint32_t from = 0;  // endpoints
  uint32_t to = 0;
  uint32_t type = 0;                  // of JournalIndex::types
  uint32_t cause = kNoMessageIndex;   // what it answers, or else what its sender had just read
  uint32_t read = kNoMessageIndex;    // what its sender had just read
  uint32_t lost = 0;                  // of JournalIndex::reasons, if kLost or `sent_again`
  uint32_t size = 0;                  // of a packet: the bytes that a program sent
  Fate fate = Fate::kUnderWay;
  bool is_packet = false;
  bool sent_again = false;  // a packet that was lost at first
};

struct IndexedEndpoint {
  std::string name;
  NodeRole role = NodeRole::kServer;
  uint64_t messages = 0;  // from it or to it
};

// What is no message: starts, deaths, findings, faults, phases.
struct IndexedEvent {
  int64_t time = 0;
  JournalRecord::Kind kind = JournalRecord::Kind::kPhase;
  uint32_t node = 0;
  std::string text;
};

class JournalIndex {
 public:
  // Progress of a build, in bytes; other threads read it.
  struct Progress {
    std::atomic<uint64_t> done{0};
    std::atomic<uint64_t> all{1};
    std::atomic<bool> cancelled{false};
  };

  // A torn or damaged journal is indexed up to there, and `damage` says why; a file that is no journal of this version
  // is an error.
  static absl::StatusOr<std::unique_ptr<JournalIndex>> Build(const std::string& path, const Wording& wording,
                                                             Progress* progress);

  const std::vector<IndexedMessage>& messages() const { return messages_; }  // in the order of sending
  const std::vector<IndexedEndpoint>& endpoints() const { return endpoints_; }
  const std::vector<IndexedEvent>& events() const { return events_; }
  const std::vector<std::string>& types() const { return types_; }
  const std::vector<std::string>& reasons() const { return reasons_; }
  uint64_t records() const { return records_; }
  bool has_packets() const { return has_packets_; }  // the nodes had sockets to each other
  int64_t end() const { return end_; }              // the last record's time
  const std::string& damage() const { return damage_; }
  uint64_t events_left_out() const { return events_left_out_; }

  // The first message that may be under way at `from` or later: all before it have ended by then.
  size_t FirstUnderWay(int64_t from) const;
  // The first that was sent at `time` or later.
  size_t FirstSent(int64_t time) const;

  // The place of a node, client or service, or kNoEndpoint.
  uint32_t EndpointOf(std::string_view name) const;
  // The bytes of a message's body; of a packet its summary, as the journal has it.
  absl::StatusOr<std::string> Body(size_t message) const;

 private:
  friend class IndexBuilder;
  std::string path_;
  std::vector<IndexedMessage> messages_;
  std::vector<int64_t> latest_ends_;  // of the messages up to the end of each block
  std::vector<IndexedEndpoint> endpoints_;
  std::vector<IndexedEvent> events_;
  std::vector<std::string> types_;
  std::vector<std::string> reasons_;
  uint64_t records_ = 0;
  bool has_packets_ = false;
  uint64_t events_left_out_ = 0;
  int64_t end_ = 0;
  std::string damage_;
};

}  // namespace gyre
