#include "checkers/transactions/register_reads.h"

#include <optional>
#include <utility>
#include <vector>

#include "checkers/witness.h"

namespace gyre {
namespace {

constexpr uint32_t kNoWriter = 0xffffffff;

// What a transaction read or wrote last of a key.
struct Last {
  uint32_t txn = kNoWriter;
  uint32_t version = 0;
  bool null = false;
};

class RegisterAnomalies {
 public:
  RegisterAnomalies(const TxnHistory& txns, const CheckOptions& options, TxnFindings* findings)
      : txns_(txns), options_(options), findings_(findings) {
    IndexWriters();
  }

  void FindAll() {
    for (uint32_t txn = 0; txn < txns_.txns().size(); ++txn) {
      if (txns_.txns()[txn].type != OpType::kOk) continue;
      const absl::Span<const Mop> mops = txns_.mops(txn);
      for (uint32_t i = 0; i < mops.size(); ++i) {
        if (mops[i].kind == MopKind::kRead && !mops[i].null) LookAt(txn, i, mops[i].version);
      }
      LookWithin(txn);
      if (options_.parity == Parity::kOurs) LookAhead(txn);
    }
  }

 private:
  void IndexWriters() {
    aborted_.assign(txns_.version_count(), kNoWriter);
    intermediate_.assign(txns_.version_count(), kNoWriter);
    asked_.assign(txns_.version_count(), false);
    written_in_.assign(txns_.version_count(), kNoWriter);
    last_.assign(txns_.key_count(), {});
    std::vector<uint32_t> written(txns_.key_count(), kNoWriter);  // by key: the last transaction that wrote it
    for (uint32_t txn = 0; txn < txns_.txns().size(); ++txn) {
      const absl::Span<const Mop> mops = txns_.mops(txn);
      for (auto mop = mops.rbegin(); mop != mops.rend(); ++mop) {
        if (mop->kind != MopKind::kWrite) continue;
        asked_[mop->version] = true;
        if (txns_.txns()[txn].type == OpType::kFail) aborted_[mop->version] = txn;
        if (written[mop->key] == txn) intermediate_[mop->version] = txn;
        written[mop->key] = txn;
      }
    }
  }

  void LookAt(uint32_t txn, uint32_t mop, uint32_t version) {
    if (aborted_[version] != kNoWriter) {
      Tell("G1a", txn, mop, aborted_[version]);
    }
    if (intermediate_[version] != kNoWriter && intermediate_[version] != txn) {
      Tell("G1b", txn, mop, intermediate_[version]);
    }
    if (!asked_[version] && options_.parity == Parity::kOurs) Tell("unwritten-read", txn, mop);
  }

  // What a transaction read or wrote itself, it must read again. Of each the first that differs.
  void LookWithin(uint32_t txn) {
    const absl::Span<const Mop> mops = txns_.mops(txn);
    for (uint32_t i = 0; i < mops.size(); ++i) {
      Last& last = last_[mops[i].key];
      // That there was nothing yet tells Elle 0.2.2 nothing.
      const bool is_known = last.txn == txn && (!last.null || options_.parity != Parity::kMaelstrom);
      const bool fits = !is_known || (mops[i].null == last.null && (last.null || mops[i].version == last.version));
      if (mops[i].kind == MopKind::kRead && !fits) {
        const Json expected = last.null ? Json() : txns_.value(last.version);
        return Tell("internal", txn, i, kNoWriter, &expected);
      }
      last = {txn, mops[i].version, mops[i].null};
    }
  }

  // The first read of what its transaction wrote only after it.
  void LookAhead(uint32_t txn) {
    const absl::Span<const Mop> mops = txns_.mops(txn);
    std::optional<uint32_t> found;
    for (auto i = static_cast<uint32_t>(mops.size()); i-- > 0;) {
      if (mops[i].null) continue;
      if (mops[i].kind == MopKind::kWrite) {
        written_in_[mops[i].version] = txn;
      } else if (written_in_[mops[i].version] == txn) {
        found = i;
      }
    }
    if (found.has_value()) Tell("future-read", txn, *found);
  }

  void Tell(const char* kind, uint32_t txn, uint32_t mop, uint32_t writer = kNoWriter,
            const Json* expected = nullptr) {
    if (!findings_->WantsMore(kind)) return findings_->Count(kind);
    const Json& shown = txns_.op(txn).value.AsArray()[mop];
    const History& history = txns_.history();
    const uint32_t entry = txns_.txns()[txn].entry;
    TxnFinding finding;
    finding.details = Json::ObjectOf({{"op", ToJson(txns_.op(txn))}, {"mop", shown}});
    finding.witness =
        Json::ObjectOf({{"op", Positions(history, entry)}, {"mop-index", int64_t{mop}}, {"mop", shown}});
    if (writer != kNoWriter) {
      finding.details.Set("writer", ToJson(txns_.op(writer)));
      finding.witness.Set("writer", Positions(history, txns_.txns()[writer].entry));
    }
    if (expected != nullptr) finding.witness.Set("expected", *expected);
    if (expected != nullptr && !expected->is_null()) finding.details.Set("expected", *expected);
    findings_->Add(kind, std::move(finding));
  }

  const TxnHistory& txns_;
  const CheckOptions& options_;
  TxnFindings* findings_;
  // By version: a transaction that wrote it and aborted; that wrote another one to the key after it. kNoWriter: none.
  std::vector<uint32_t> aborted_;
  std::vector<uint32_t> intermediate_;
  std::vector<bool> asked_;           // by version: somebody asked for it to be written
  std::vector<uint32_t> written_in_;  // by version: a transaction that has been gone through back to its write
  std::vector<Last> last_;            // by key
};

}  // namespace

void FindRegisterAnomalies(const TxnHistory& txns, const CheckOptions& options, TxnFindings* findings) {
  RegisterAnomalies(txns, options, findings).FindAll();
}

}  // namespace gyre
