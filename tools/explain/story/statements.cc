#include "tools/explain/story/statements.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "checkers/serial/trial.h"
#include "sim/base/concat.h"
#include "tools/base/console.h"
#include "tools/explain/story/call_words.h"
#include "tools/explain/story/report_events.h"
#include "tools/wire/sql_comments.h"

namespace gyre {
namespace {

constexpr size_t kMaxStatements = 12;
constexpr size_t kMaxRivals = 16;  // later requests that are compared with one request

struct DbStatement {
  const ServiceCall* call = nullptr;
  uint32_t number = 0;
  std::string table = {};  // or a Redis key; empty for COMMIT and for other protocols
  bool is_read = false;
  size_t request = 0;
  std::string verb = {};  // in lowercase

  // A statement that waits for a lock takes effect when it is answered.
  int64_t time() const { return std::max({call->sent, call->received, call->answered}); }
};
using DbStatements = std::vector<DbStatement>;

DbStatement StatementOf(uint32_t number, const CallGraph& graph) {
  constexpr std::string_view kReads[] = {"exists",    "get",      "hexists", "hget",  "hgetall", "hmget",
                                         "llen",      "lrange",   "mget",    "scard", "select",  "show",
                                         "sismember", "smembers", "zrange",  "zscore"};
  constexpr std::string_view kBeforeTable[] = {"from", "into", "update"};
  DbStatement statement = {&graph.calls[number], number};
  const std::string& protocol = statement.call->protocol;
  const bool is_sql = protocol == "postgresql" || protocol == "mysql";
  const std::string text = is_sql ? WithoutSqlComments(statement.call->request) : statement.call->request;
  const std::vector<std::string> words =
      absl::StrSplit(absl::AsciiStrToLower(text), absl::ByAnyChar(" \t\r\n\"`("), absl::SkipEmpty());
  if (!words.empty()) statement.verb = words[0];
  if (words.size() < 2) return statement;
  statement.is_read = std::ranges::count(kReads, words[0]) > 0;
  const auto before =
      std::find_first_of(words.begin(), words.end() - 1, std::begin(kBeforeTable), std::end(kBeforeTable));
  if (protocol == "redis") statement.table = words[1];
  if (is_sql && before + 1 != words.end()) statement.table = before[1];
  return statement;
}

DbStatements StatementsOf(const RequestTrace& request, const CallGraph& graph) {
  DbStatements all;
  for (const CallSpan& span : request.spans) {
    if (span.depth > 0 && !graph.calls[span.call].is_opaque()) all.push_back(StatementOf(span.call, graph));
  }
  return all;
}

const DbStatement* WriteAfter(const DbStatement& read, const DbStatements& request) {
  const auto write = std::find_if(&read, request.data() + request.size(),
                                  [&](const DbStatement& each) { return !each.is_read && each.table == read.table; });
  return write == request.data() + request.size() ? nullptr : write;
}

// 1 if both requests got the same response to a read, and then wrote to its table. 2 if the writes are equal too.
int SuspicionOf(const DbStatements& a, const DbStatements& b) {
  const auto text = [](const DbStatement& each) {
    return std::tie(each.call->request, each.call->request_body, each.call->response, each.call->response_body);
  };
  int suspicion = 0;
  for (const DbStatement& read : a) {
    const DbStatement* write = read.is_read && !read.table.empty() ? WriteAfter(read, a) : nullptr;
    if (write == nullptr) continue;
    const auto same = std::ranges::find(b, text(read), text);
    const DbStatement* other = same == b.end() ? nullptr : WriteAfter(*same, b);
    if (other != nullptr) suspicion = std::max(suspicion, text(*write) == text(*other) ? 2 : 1);
  }
  return suspicion;
}

// Prefers the requests that the story has selected for their values, and then the latest.
std::vector<const RequestTrace*> RivalsIn(const std::vector<RequestTrace>& requests, const Story& story,
                                          const CallGraph& graph) {
  constexpr size_t kMaxComparedStatements = 200;
  std::vector<DbStatements> statements;
  statements.reserve(requests.size());
  for (const RequestTrace& request : requests)
    statements.push_back(request.spans.size() > kMaxComparedStatements ? DbStatements() : StatementsOf(request, graph));
  std::vector<const RequestTrace*> rivals;
  int best = 1;
  for (size_t i = 0; i < requests.size(); ++i) {
    for (size_t k = i + 1; k < std::min(requests.size(), i + kMaxRivals) && requests[k].from < requests[i].to; ++k) {
      const bool is_selected = std::ranges::any_of(story.requests, [&](const RequestTrace& each) {
        return each.from == requests[i].from || each.from == requests[k].from;
      });
      const int score = SuspicionOf(statements[i], statements[k]) * (is_selected ? 3 : 2);
      if (score < best) continue;
      best = score;
      rivals = {&requests[i], &requests[k]};
    }
  }
  return rivals;
}

std::vector<const RequestTrace*> RequestsOfTrial(const std::vector<RequestTrace>& requests, const Story& story,
                                                 const Evidence& evidence) {
  constexpr size_t kMaxRequests = 4;
  std::vector<const RequestTrace*> own;
  for (const RequestTrace& request : requests) {
    const uint32_t from = evidence.calls().calls[request.spans[0].call].from;
    const bool is_of_client = from < evidence.config().nodes.size() && !evidence.config().nodes[from].traits.is_server;
    const bool is_during = std::ranges::any_of(story.operations, [&](uint32_t invoke) {
      return evidence.OperationAt(invoke).from.ns() <= request.from &&
             request.from < evidence.OperationAt(invoke).to.ns();
    });
    if (is_of_client && is_during && own.size() < kMaxRequests) own.push_back(&request);
  }
  return own;
}

// Keeps failures, and the statements about tables that one request wrote and another used. Jobs count least.
void KeepDecisive(const std::vector<const RequestTrace*>& requests, const CallGraph& graph, DbStatements* all) {
  struct Use {
    std::set<size_t> readers, writers;
    bool has_failed = false;
  };
  std::map<std::string, Use> uses;
  for (const DbStatement& each : *all) {
    (each.is_read ? uses[each.table].readers : uses[each.table].writers).insert(each.request);
    uses[each.table].has_failed |= each.call->has_failed();
  }
  const auto weight = [&](const DbStatement& each) -> size_t {
    const Use& use = uses[each.table];
    if (each.call->has_failed()) return 20;
    if (each.table.empty()) return each.verb == "commit" || each.verb == "rollback" ? 7 : requests.size() == 1 ? 2 : 0;
    const bool is_of_job = each.call->from != graph.calls[requests[each.request]->spans[0].call].to;
    if (use.writers.empty() || is_of_job) return use.writers.empty() ? 0 : 1;
    return (use.has_failed ? 10 : 2) + use.writers.size() + (use.readers.empty() ? 0 : 2) + (each.is_read ? 0 : 1);
  };
  std::erase_if(*all, [&](const DbStatement& each) { return weight(each) == 0; });
  std::ranges::stable_sort(*all, {}, &DbStatement::time);
  std::ranges::stable_sort(*all, std::greater(), weight);
  all->resize(std::min(all->size(), kMaxStatements));
  std::ranges::stable_sort(*all, {}, &DbStatement::time);
}

// Without an ORM's quotes, table prefixes and long lists of columns.
std::string BriefStatement(const DbStatement& statement) {
  constexpr size_t kLongColumnList = 32;
  if (statement.table.empty() || statement.call->protocol == "redis") return RequestInWords(*statement.call);
  ServiceCall call = *statement.call;
  call.request = WithoutSqlComments(call.request);
  std::string sql = RequestInWords(call);
  sql = absl::StrReplaceAll(absl::StrReplaceAll(sql, {{"\"", ""}, {"`", ""}}), {{statement.table + ".", ""}});
  const std::string upper = absl::AsciiStrToUpper(sql);
  const size_t begin = upper.starts_with("SELECT")   ? upper.find(' ')
                       : upper.starts_with("INSERT") ? upper.find('(') - 1
                                                     : 0;
  const size_t end = upper.find(statement.is_read ? " FROM" : " VALUES");
  if (begin > 0 && end != std::string::npos && end > begin && end - begin > kLongColumnList)
    sql.replace(begin, end - begin, " ...");
  return sql;
}

}  // namespace

void AddStatements(const Evidence& evidence, Story* story) {
  constexpr size_t kStatementColumns = 90;
  constexpr size_t kResultColumns = 60;
  if (story->moments.empty() || story->requests.empty()) return;
  const CallGraph& graph = evidence.calls();
  const std::vector<RequestTrace> all = RequestTracesOf(evidence, story->moments.back().time);
  const bool is_of_trial = IsOfTrial(story->witness);
  const std::vector<const RequestTrace*> requests =
      is_of_trial ? RequestsOfTrial(all, *story, evidence) : RivalsIn(all, *story, graph);
  const auto letter = [](size_t request) { return std::string(1, static_cast<char>('A' + request)); };
  EvidenceBlock block = {is_of_trial ? "" : "Two requests read the same data, and then both changed it. ", {}, true};
  block.title += "In the database's order:";
  DbStatements statements;
  for (size_t i = 0; i < requests.size(); ++i) {
    block.lines.push_back(Concat(
        letter(i), " = ", Shortened(EscapeForTerminal(MainCallOf(*requests[i], evidence).request), kResultColumns),
        ", at ", RoundedTime(requests[i]->from)));
    for (DbStatement& each : StatementsOf(*requests[i], graph)) statements.emplace_back(std::move(each)).request = i;
  }
  KeepDecisive(requests, graph, &statements);
  std::set<std::string> sources;
  for (const DbStatement& each : statements) {
    const ReportEvent event = CallEvent(each.number, evidence);
    const bool is_of_job = each.call->from != graph.calls[requests[each.request]->spans[0].call].to;
    const bool has_rows = each.is_read && !each.call->has_failed() && !each.call->response_body.empty();
    const std::string result = has_rows ? EscapeForTerminal(each.call->response_body) : event.response;
    const std::string source = event.source.substr(0, event.source.find(" <"));
    block.lines.push_back(Concat(
        letter(each.request), "  ", is_of_job ? evidence.trace()->endpoints[each.call->from].name + ": " : "",
        Shortened(BriefStatement(each), kStatementColumns),
        result == event.body ? "" : " => " + Shortened(result, kResultColumns * (each.call->has_failed() ? 2 : 1)),
        !source.empty() && sources.insert(source).second ? Concat("  (", source, ")") : ""));
  }
  if (!statements.empty()) story->stacks.push_back(std::move(block));
}

}  // namespace gyre
