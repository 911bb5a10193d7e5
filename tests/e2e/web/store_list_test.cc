#include "tools/web/store_list.h"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>

#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/json.h"
#include "tests/e2e/golden/golden.h"
#include "tools/web/sweep_list.h"

namespace gyre::store_list_test {
namespace {

class Store {
 public:
  Store() {
    REQUIRE(mkdtemp(path_) != nullptr);
    Write("../secret", "not of the store");
  }
  ~Store() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }
  std::string root() const { return Concat(path_, "/store"); }
  void Write(std::string_view name, std::string_view text) const {
    const std::string path = Concat(root(), "/", name);
    REQUIRE(MakeDirectories(root()).ok());
    REQUIRE(MakeDirectories(path.substr(0, path.rfind('/'))).ok());
    REQUIRE(WriteFileAtomically(path, text).ok());
  }

 private:
  char path_[32] = "/tmp/gyre-store-XXXXXX";
};

constexpr char kRun[] =
    R"({"format":1,"config":{"nodes":["n1"],"nemesis":""},"result":{"valid":true,"seed":7,"text":null}})";

Json Listed(StoreList& list) {
  const absl::StatusOr<std::string> text = list.Json();
  REQUIRE(text.ok());
  return *ParseJson(*text);
}

TEST_CASE("whole, broken and half-written runs, as the store grows and shrinks") {
  const Store store;
  StoreList list(store.root());
  CHECK(Listed(list).Find("runs")->AsArray().empty());
  store.Write("echo/20300101T120000-7-aaaaaa/run.json", kRun);
  store.Write("echo/20300101T120001-8-bbbbbb/run.json", "{\"format\":1,\"conf");
  store.Write("echo/20300101T120002-9-cccccc/journal", "");
  store.Write("echo/.partial-12-dddddd/journal", "");
  store.Write("echo/a file", "");
  REQUIRE(symlink("echo/20300101T120000-7-aaaaaa", (store.root() + "/latest").c_str()) == 0);
  Json json = Listed(list);
  CHECK(*json.Find("writing") == Json(1));
  const Json::Array runs = json.Find("runs")->AsArray();
  REQUIRE(runs.size() == 3);
  CHECK(runs[0].Dump() == R"({"id":"echo/20300101T120000-7-aaaaaa","workload":"echo",)"
                          R"("name":"20300101T120000-7-aaaaaa",)"
                          R"("valid":true,"seed":7,"text":null,"nodes":1,"nemesis":""})");
  CHECK(runs[1].Find("error")->AsString() == Golden("@run-json-not-whole"));
  CHECK(runs[2].Find("error")->AsString() == GoldenExcerpt("@cannot-open"));
  std::filesystem::remove_all(store.root() + "/echo/20300101T120001-8-bbbbbb");
  store.Write("echo/20300101T120002-9-cccccc/run.json", kRun);
  json = Listed(list);
  REQUIRE(json.Find("runs")->AsArray().size() == 2);
  CHECK(json.Find("runs")->AsArray()[1].Find("error") == nullptr);
  std::filesystem::remove_all(store.root());
  CHECK_FALSE(list.Json().ok());
}

TEST_CASE("nothing outside of a run is found, whatever the request says") {
  const Store store;
  store.Write("echo/run-1/run.json", kRun);
  store.Write("echo/run-1/node-logs/n1.log", "hello");
  store.Write("echo/.partial-1-x/run.json", kRun);
  store.Write("top", "");
  const std::string run = store.root() + "/echo/run-1";
  REQUIRE(symlink("/etc/passwd", (run + "/link").c_str()) == 0);
  REQUIRE(symlink("/etc", (run + "/directory").c_str()) == 0);
  REQUIRE(symlink("/etc", (store.root() + "/echo/run-2").c_str()) == 0);
  const StoreList list(store.root());
  CHECK(list.RunDirectory("echo/run-1").ok());
  CHECK(list.RunFile("echo/run-1", "run.json").ok());
  CHECK(list.RunFile("echo/run-1", "node-logs/n1.log").ok());
  const std::string nul("echo/run-1\0", 11);
  const std::string_view ids[] = {
      "",        "/",        "echo",  "echo/", "/run-1",  "../secret",            "echo/..",
      "echo/.",  "../store", "..",    "./echo", nul,      "echo/run-1/node-logs", "echo/../../secret",
      "echo/.partial-1-x",   "echo/run-2",     "echo/run-9"};
  for (const std::string_view id : ids) {
    CHECK_MESSAGE(!list.RunDirectory(id).ok(), std::string(id));
  }
  for (const char* path : {"", ".", "..", "../run-1", "../../../secret", "node-logs", "node-logs/../../../../secret",
                           "/etc/passwd", "link", "directory/passwd", "none"}) {
    CHECK_MESSAGE(!list.RunFile("echo/run-1", path).ok(), path);
  }
}

constexpr char kHead[] =
    R"({"gyre-sweep":1,"workload":"echo","program":"a","settings":"s","first":1,"last":9,"command":"gyre sweep"})";

// "v.iu": valid, not tried, invalid, unknown, from seed 1 on; 'I' is invalid of another kind.
SweepFacts Swept(const char* name, std::string_view states, const char* program = "raft", const char* settings = "") {
  SweepFacts facts;
  facts.name = name;
  facts.workload = "lin-kv";
  facts.program = program;
  facts.settings = settings;
  facts.version = name;
  facts.bugs = {{"stale", 0, 0, "", ""}, {"lost", 0, 0, "", ""}};
  for (size_t i = 0; i < states.size(); ++i) {
    const char c = states[i];
    if (c == '.') continue;
    const SeedState state = c == 'v' ? SeedState::kValid : c == 'u' ? SeedState::kUnknown : SeedState::kInvalid;
    facts.seeds.push_back({i + 1, state, c == 'I'});
    if (state != SeedState::kValid) ++facts.bugs[c == 'I'].count;
  }
  std::erase_if(facts.bugs, [](const SweptBug& bug) { return bug.count == 0; });
  if (facts.bugs.size() == 1) {
    for (SweptSeed& seed : facts.seeds) seed.bug = 0;
  }
  return facts;
}

Json News(const std::vector<SweepFacts>& sweeps) {
  std::vector<const SweepFacts*> all;
  for (const SweepFacts& each : sweeps) all.push_back(&each);
  return *ParseJson(SweepNewsJson(all));
}

TEST_CASE("what became of a program: the same seeds of the same settings are compared") {
  struct Case {
    const char* now;
    const char* before;
    const char* change;
  };
  constexpr Case kCases[] = {
      {"vvi", "vvv", "broke"},        {"vii", "vvi", "got worse"},   {"vvi", "iii", "got better"},
      {"vvv", "ivv", "is fixed"},     {"vvv", "vvv", "still passes"}, {"ivv", "vvi", "still fails"},
      {"...i", "vvv.", "fails"},      {"...v", "iii.", "passes"},
      {"uuu", "iii", "is unknown"},   {"vvu", "vvv", "is unknown"},  {"iuu", "iii", "still fails"},
      {"vvv", "uuu", "passes"},       {"iii", "uuu", "fails"},       {"v..", "vii", "passes"},
      {"vvviii", "vvv", "fails"}};  // on seeds that the other did not try
  for (const Case& each : kCases) {
    CAPTURE(each.now);
    const Json news = News({Swept("2", each.now), Swept("1", each.before)});
    CHECK(*news.AsArray()[0].Find("change") == Json(each.change));
  }
  // A sweep of other settings lies between them.
  const Json news = News({Swept("3", "vvi"), Swept("2", "iii", "raft", "other"), Swept("1", "vvv")});
  REQUIRE(news.AsArray().size() == 1);
  CHECK(*news.AsArray()[0].Find("change") == Json("broke"));
  CHECK(*news.AsArray()[0].Find("before") == Json("1"));
  CHECK(*news.AsArray()[0].Find("sweeps")->AsArray()[1].Find("comparable") == Json(false));
  SweepFacts varied = Swept("1", "v");
  varied.varied = true;
  const Json mixed = News({Swept("2", "v"), varied});
  CHECK(*mixed.AsArray()[0].Find("sweeps")->AsArray()[0].Find("varied") == Json(false));
  CHECK(*mixed.AsArray()[0].Find("sweeps")->AsArray()[1].Find("varied") == Json(true));
  // The worst news comes first.
  const Json both = News({Swept("4", "v", "a"), Swept("3", "i", "b"), Swept("2", "i", "a"), Swept("1", "v", "b")});
  CHECK(*both.AsArray()[0].Find("program") == Json("b"));
  CHECK(*both.AsArray()[1].Find("change") == Json("is fixed"));
  CHECK(News({}).AsArray().empty());
}

TEST_CASE("the sweeps of an unchanged program add up") {
  struct Case {
    const char* now;
    const char* before;
    const char* news;
  };
  constexpr Case kCases[] = {{".v..", "vviI", "still fails: 2 of 4"}, {"...v", "iii.", "still fails: 3 of 4"},
                             {"..i.", "vvii", "still fails: 2 of 4"}, {"v...", "vuuu", "is unknown: 0 of 4"},
                             {"..v.", "vvii", "is fixed: 0 of 1"}};  // an imported file has changed
  for (const Case& each : kCases) {
    SweepFacts now = Swept("2", each.now);
    now.version = "1";
    const Json news = News({now, Swept("1", each.before)}).AsArray()[0];
    CHECK(Concat(news.StringField("change"), ": ", news.IntField("failing"), " of ", news.IntField("tried")) ==
          each.news);
    int64_t failing = news.IntField("failing") + news.IntField("unknown");
    for (const Json& bug : news.ArrayField("bugs")) failing -= bug.IntField("count");
    CHECK(failing == 0);
  }
}

TEST_CASE("a seed has the same column in all sweeps, however many there are") {
  const Json news = News({Swept("2", "..iIv"), Swept("1", "vv.iu")});
  const Json::Array& sweeps = news.AsArray()[0].Find("sweeps")->AsArray();
  // tried, failing, unknown, bugs, first
  CHECK(sweeps[0].Find("columns")->Dump() == "[0,0,0,0,0,0,0,0,0,0,1,1,0,1,3,1,1,0,2,4,1,0,0,0,5]");
  CHECK(sweeps[1].Find("columns")->Dump() == "[1,0,0,0,1,1,0,0,0,2,0,0,0,0,0,1,1,0,1,4,1,0,1,1,5]");
  CHECK(*news.AsArray()[0].Find("bugs")->AsArray()[1].Find("new") == Json(true));
  std::string many(100'000, 'v');
  many[70'001] = 'i';
  const Json large = News({Swept("1", many)});
  CHECK(*large.AsArray()[0].Find("stride") == Json(500));
  const Json::Array& columns = large.AsArray()[0].Find("sweeps")->AsArray()[0].Find("columns")->AsArray();
  REQUIRE(columns.size() == 200 * 5);
  CHECK(columns[140 * 5] == Json(500));
  CHECK(columns[140 * 5 + 1] == Json(1));
  CHECK(columns[140 * 5 + 4] == Json(70'002));
}

TEST_CASE("sweeps are read as they grow, by whole lines") {
  const Store store;
  SweepList list(store.root());
  CHECK(list.Json() == R"({"programs":[],"damaged":[]})");
  const std::string path = "sweeps/20300101T120000-echo.jsonl";
  const std::string two = Concat(kHead, "\n{\"seed\":1,\"state\":\"valid\"}\n{\"seed\":3,\"state\":\"inv");
  const auto counts = [&list] {
    const Json json = *ParseJson(list.Json());
    const Json& program = json.Find("programs")->AsArray()[0];
    return Concat(program.Find("failing")->Dump(), " of ", program.Find("tried")->Dump());
  };
  store.Write(path, two);
  CHECK(counts() == "0 of 1");
  store.Write(path, two + "alid\",\"group\":\"lost\",\"text\":\"It is lost.\"}\n"
                          "{\"seed\":2,\"state\":\"unknown\"}\n{\"seed\":4,\"state\":\"odd\"}\nnot JSON\n"
                          "{\"seed\":-1,\"state\":\"valid\"}\n{\"seed\":1.5,\"state\":\"valid\"}\n"
                          "{\"seed\":[],\"state\":[]}\n");
  CHECK(counts() == "1 of 3");
  const Json bug = ParseJson(list.Json())->Find("programs")->AsArray()[0].Find("bugs")->AsArray()[0];
  CHECK(bug.Dump() == R"({"kind":"lost","count":1,"seed":3,"text":"It is lost.","new":false})");
  // What is no record says so; other files are none.
  store.Write("sweeps/20300102T120000-echo.jsonl", "{\"seed\":1}\n");
  store.Write("sweeps/.hidden.jsonl", kHead);
  store.Write("sweeps/notes.txt", "");
  CHECK(ParseJson(list.Json())->Find("damaged")->Dump() == R"(["20300102T120000-echo"])");
  CHECK(counts() == "1 of 3");
  // They are no workload's runs.
  StoreList runs(store.root());
  CHECK(Listed(runs).Find("runs")->AsArray().empty());
  std::filesystem::remove_all(store.root() + "/sweeps");
  CHECK(list.Json() == R"({"programs":[],"damaged":[]})");
}

TEST_CASE("valid seeds pass only if the sweep has met its obligations") {
  constexpr std::pair<const char*, const char*> kCases[] = {
      {"", "valid"},
      {R"("obligations":[])", "valid"},
      {R"("obligations":[{"name":"label","state":"met","evidence":"","subject":"a"}])", "valid"},
      {R"("obligations":[{"name":"label","state":"unchecked","evidence":"","subject":"a"}])", "unknown"},
      {R"("obligations":[{"name":"label","state":"violated","evidence":"","subject":"a"}])", "invalid"},
      {R"("obligations":7)", "unknown"}};
  const Store store;
  for (const auto& [field, verdict] : kCases) {
    store.Write("sweeps/1-echo.jsonl",
                Concat(kHead, "\n", R"({"seed":1,"state":"valid","exercised":{)", field, "}}\n"));
    const Json json = *ParseJson(SweepList(store.root()).Json());
    CHECK(json.ArrayField("programs")[0].StringField("verdict") == verdict);
  }
}

TEST_CASE("a request finds the records of sweeps and nothing else") {
  const Store store;
  const StoreList list(store.root());
  CHECK_FALSE(list.SweepFile("20300101T120000-echo").ok());
  store.Write("sweeps/20300101T120000-echo.jsonl", kHead);
  store.Write("echo/run-1/history.jsonl", "");
  REQUIRE(symlink("/etc/passwd", (store.root() + "/sweeps/link.jsonl").c_str()) == 0);
  std::filesystem::create_directory(store.root() + "/sweeps/folder.jsonl");
  CHECK(list.SweepFile("20300101T120000-echo").ok());
  for (const char* name : {"", ".", "..", "link", "folder", "../echo/run-1/history", "20300101T120000-echo.jsonl",
                           "/etc/passwd"}) {
    CHECK_MESSAGE(!list.SweepFile(name).ok(), name);
  }
  CHECK(list.SweepFile("none").status().message() == Golden("@no-sweep-none-store"));
}

}  // namespace
}  // namespace gyre::store_list_test
