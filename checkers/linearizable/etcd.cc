// Every write changes the version or revision, so each subset and order of timed-out writes would be a distinct state.
// Responses include their revision, which lets both models prune the search. A timed-out write can only have created a
// revision that no acknowledged write created. It is also irrelevant after the last revision that any client saw.
#include "checkers/linearizable/etcd.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "checkers/linearizable/remembering_model.h"

namespace gyre {
namespace etcd_models {
namespace {

struct Revisions {
  std::set<int64_t> made;  // revisions created by acknowledged writes
  int64_t last_seen = 0;

  void Saw(int64_t revision, bool made_it) {
    last_seen = std::max(last_seen, revision);
    if (made_it) made.insert(revision);
  }
  bool IsOpen(int64_t revision) const { return revision <= last_seen && !made.contains(revision); }
};

// States are [version, value].
class VersionedRegister : public RememberingModel {
  using RememberingModel::RememberingModel;

  static bool IsPair(const Json& json) { return json.is_array() && json.AsArray().size() == 2; }
  static const Json& First(const Json& pair) { return pair.AsArray()[0]; }
  static const Json& Second(const Json& pair) { return pair.AsArray()[1]; }

  absl::StatusOr<bool> Accepts(const Call& call) override {
    if (Reads(call) && !call.returned) return false;
    const bool has_version = IsPair(call.value) && (First(call.value).is_null() || First(call.value).is_int());
    if (!has_version || !(Reads(call) || call.f == write_ || (call.f == cas_ && IsPair(Second(call.value))))) {
      return Unreadable("versioned-register", call.f, call.value, "read, write or cas of [version, value]");
    }
    const Json& version = First(call.value);
    if (Reads(call) && version.is_null() && !KnowsValue(call)) return false;
    if (call.returned) versions_.Saw(version.is_int() ? version.AsInt() : INT64_MAX, !Reads(call));
    return true;
  }
  bool KnowsValue(const Call& read) const {
    return !Second(read.value).is_null() || options_.nil_read == NilRead::kLiteral;
  }
  bool Reads(const Call& call) const override { return call.f == read_; }
  bool Tells(const Call& call) const override { return call.f != write_ || !First(call.value).is_null(); }
  bool Apply(const Json& state, const Call& call, Json* next) const override {
    const int64_t version = First(state).AsInt() + (Reads(call) ? 0 : 1);
    const Json& value = Second(call.value);
    if (!First(call.value).is_null() && First(call.value).AsInt() != version) return false;
    if (Reads(call)) {
      *next = state;
      return !KnowsValue(call) || value == Second(state);
    }
    *next = Json::Array{version, call.f == cas_ ? Second(value) : value};
    return (call.f != cas_ || First(value) == Second(state)) && (call.returned || versions_.IsOpen(version));
  }
  Json Canonical(Json initial) const override { return Json::Array{0, std::move(initial)}; }

  const Atom cas_ = "cas", read_ = "read", write_ = "write";
  Revisions versions_;
};

// A borrowed view of a Go value encoded as JSON. Missing fields read as zero values.
class GoValue {
 public:
  GoValue(const Json& json) : json_(&json) {}

  GoValue operator[](std::string_view name) const {
    static const Json kZero{};
    const Json* member = json_->Find(name);
    return member == nullptr ? kZero : *member;
  }
  const Json& json() const { return *json_; }
  int64_t number() const { return json_->is_int() ? json_->AsInt() : 0; }
  std::string_view text() const { return json_->is_string() ? json_->AsString() : std::string_view(); }
  absl::Span<const Json> items() const { return json_->is_array() ? json_->AsArray() : absl::Span<const Json>(); }

 private:
  const Json* json_;
};

// A mutable copy of the store. Serve() applies a request and returns whether the recorded response matches the model.
class Store {
 public:
  explicit Store(GoValue state) : revision_(state["revision"].number()), compacted_(state["compacted"].number()) {
    for (const auto& [key, entry] : state["keys"].json().AsObject()) keys_.emplace(key, entry);
    for (const Json& lease : state["leases"].items()) leases_.insert(lease.AsInt());
  }

  Json ToJson() const {
    return Json::ObjectOf({{"revision", revision_},
                           {"keys", Json::Object(keys_.begin(), keys_.end())},
                           {"leases", Json::Array(leases_.begin(), leases_.end())},
                           {"compacted", compacted_}});
  }

  bool Serve(GoValue request, GoValue response) {
    const std::string_view type = request["Type"].text();
    const bool was_refused = !response["ClientError"].text().empty();
    bool fits = true;
    if (type == "compact") {
      const int64_t revision = request["Compact"]["Revision"].number();
      if (revision <= compacted_ || revision > revision_) return was_refused;
      compacted_ = revision;
      return !was_refused;
    }
    if (type == "range") {
      const int64_t revision = request["Range"]["Revision"].number();
      if (revision > revision_ || (revision != 0 && revision < compacted_)) return was_refused;
      if (revision == 0 || revision == revision_) fits = Range(request["Range"], response["Range"]);
    } else if (type == "txn") {
      fits = Txn(request["Txn"], response["Txn"]);
    } else if (type == "leaseGrant") {
      if (const int64_t lease = request["LeaseGrant"]["LeaseID"].number(); lease != 0) leases_.insert(lease);
    } else if (const int64_t lease = request["LeaseRevoke"]["LeaseID"].number(); leases_.erase(lease) > 0) {
      const auto is_leased = [&](const auto& entry) { return GoValue(entry.second)["LeaseID"].number() == lease; };
      if (std::erase_if(keys_, is_leased) > 0) ++revision_;
    }
    return fits && response["Revision"].number() == revision_;
  }

 private:
  int64_t NumberOf(std::string_view key, const char* name) const {
    const auto found = keys_.find(key);
    return found == keys_.end() ? 0 : GoValue(found->second)[name].number();
  }

  bool Range(GoValue range, GoValue answer) const {
    const std::string_view start = range["Start"].text(), end = range["End"].text();
    const absl::Span<const Json> listed = answer["KVs"].items();
    const int64_t limit = range["Limit"].number();
    int64_t count = 0;
    size_t next = 0;
    for (auto at = keys_.lower_bound(start); at != keys_.end(); ++at) {
      if (end.empty() ? at->first != start : at->first >= end) break;
      if (++count > limit && limit != 0) continue;
      if (next == listed.size()) return false;
      const GoValue read = listed[next++], kept = at->second;
      if (read["Key"].text() != at->first || read["ModRevision"].json() != kept["ModRevision"].json()) return false;
      if (range["KeysOnly"].json().is_null() && read["Value"].json() != kept["Value"].json()) return false;
      // Older reports have no versions.
      if (read["Version"].number() != 0 && read["Version"].json() != kept["Version"].json()) return false;
    }
    return next == listed.size() && count == answer["Count"].number();
  }

  bool Holds(GoValue condition) const {
    const std::string_view key = condition["Key"].text();
    const int64_t version = condition["ExpectedVersion"].number();
    return version > 0 ? NumberOf(key, "Version") == version
                       : NumberOf(key, "ModRevision") == condition["ExpectedRevision"].number();
  }

  // Returns whether it wrote.
  bool Put(GoValue put) {
    const std::string key(put["Key"].text());
    const int64_t lease = put["LeaseID"].number();
    if (lease != 0 && !leases_.contains(lease)) return false;
    Json entry = Json::ObjectOf(
        {{"Value", put["Value"].json()}, {"ModRevision", revision_ + 1}, {"Version", NumberOf(key, "Version") + 1}});
    if (lease != 0) entry.Set("LeaseID", lease);
    keys_[key] = std::move(entry);
    return true;
  }

  bool Txn(GoValue txn, GoValue answer) {
    const absl::Span<const Json> conditions = txn["Conditions"].items(), results = answer["Results"].items();
    const bool holds = std::all_of(conditions.begin(), conditions.end(), [&](GoValue each) { return Holds(each); });
    const absl::Span<const Json> operations = txn[holds ? "OperationsOnSuccess" : "OperationsOnFailure"].items();
    bool fits = holds == answer["Failure"].json().is_null() && results.size() == operations.size();
    bool changed = false;
    for (size_t i = 0; i < operations.size(); ++i) {
      const GoValue operation = operations[i];
      if (operation["Type"].text() == "range-operation") {
        fits = fits && Range(operation["Range"], results[i]);
      } else if (operation["Type"].text() == "put-operation") {
        changed = Put(operation["Put"]) || changed;
      } else {
        const auto deleted = static_cast<int64_t>(keys_.erase(std::string(operation["Delete"]["Key"].text())));
        fits = fits && GoValue(results[i])["Deleted"].number() == deleted;
        changed = changed || deleted > 0;
      }
    }
    if (changed) ++revision_;
    return fits;
  }

  int64_t revision_;
  int64_t compacted_;
  std::map<std::string, Json, std::less<>> keys_;
  std::set<int64_t> leases_;
};

bool IsKnownRequest(GoValue request) {
  for (const char* branch : {"OperationsOnSuccess", "OperationsOnFailure"}) {
    for (const GoValue operation : request["Txn"][branch].items()) {
      const bool has_key = !operation["Range"]["Start"].text().empty() || !operation["Put"]["Key"].text().empty() ||
                           !operation["Delete"]["Key"].text().empty();
      if (!has_key) return false;
    }
  }
  const std::string_view type = request["Type"].text();
  if (type == "range") return request["Range"]["Key"].json().is_null();  // old reports have Key, not Start and End
  return type == "txn" || type == "leaseGrant" || type == "leaseRevoke" || type == "compact";
}

class Etcd : public RememberingModel {
  using RememberingModel::RememberingModel;

  absl::StatusOr<bool> Accepts(const Call& call) override {
    const GoValue request = GoValue(call.value)["request"], response = GoValue(call.value)["response"];
    if (request["Type"].text() == "defragment") return false;
    if (!IsKnownRequest(request)) {
      return Unreadable("etcd", "request", request.json(), "range, txn, leaseGrant, leaseRevoke or compact");
    }
    if (call.returned) Learn(request, response);
    return call.returned || !Reads(call);
  }

  void Learn(GoValue request, GoValue response) {
    const bool held = response["Txn"]["Failure"].json().is_null();
    bool wrote = false;
    for (const GoValue operation : request["Txn"][held ? "OperationsOnSuccess" : "OperationsOnFailure"].items()) {
      wrote = wrote || operation["Type"].text() == "put-operation";
    }
    for (const GoValue result : response["Txn"]["Results"].items()) {
      wrote = wrote || result["Deleted"].number() > 0;
      LearnValues(result);
    }
    // Reads at old revisions are not checked, so an incorrect one must not rule out a put.
    if (request["Range"]["Revision"].number() == 0) LearnValues(response["Range"]);
    revisions_.Saw(response["Revision"].number(), wrote);
    revisions_.Saw(request["Compact"]["Revision"].number(), false);
  }

  void LearnValues(GoValue range) {
    for (const GoValue read : range["KVs"].items()) {
      if (!read["Value"].json().is_null()) written_.try_emplace(read["ModRevision"].number(), read.json());
    }
  }

  // Whether a timed-out request could have created this state's revision.
  bool MayHaveMade(GoValue state) const {
    const int64_t revision = state["revision"].number();
    const auto found = written_.find(revision);
    if (!revisions_.IsOpen(revision)) return false;
    if (found == written_.end()) return true;
    const GoValue read = found->second;
    return state["keys"][read["Key"].text()]["Value"].json() == read["Value"].json();
  }

  bool Reads(const Call& call) const override { return GoValue(call.value)["request"]["Type"].text() == "range"; }
  bool Tells(const Call&) const override { return true; }
  bool Apply(const Json& state, const Call& call, Json* next) const override {
    const GoValue request = GoValue(call.value)["request"], response = GoValue(call.value)["response"];
    const int64_t before = GoValue(state)["revision"].number(), answered = response["Revision"].number();
    // Most candidates are rejected here, before the store is copied. A transaction that writes needs a new revision.
    const std::string_view type = request["Type"].text();
    if (answered > 0 && answered != before && answered != before + 1 && type != "compact") return false;
    if (!call.returned && type == "txn" && !revisions_.IsOpen(before + 1)) return false;
    Store store(state);
    if (!store.Serve(request, response) && call.returned) return false;
    *next = store.ToJson();
    return call.returned || GoValue(*next)["revision"].number() == before || MayHaveMade(*next);
  }
  Json Canonical(Json) const override {
    return Json::ObjectOf({{"revision", 1}, {"keys", Json::Object()}, {"leases", Json::Array()}, {"compacted", -1}});
  }

  Revisions revisions_;
  std::map<int64_t, Json> written_;  // by revision: the key and value that a read returned
};

}  // namespace
}  // namespace etcd_models

std::unique_ptr<LinearModel> MakeVersionedRegister(const ModelOptions& options) {
  return std::make_unique<etcd_models::VersionedRegister>(options);
}

std::unique_ptr<LinearModel> MakeEtcd(const ModelOptions& options) {
  return std::make_unique<etcd_models::Etcd>(options);
}

}  // namespace gyre
