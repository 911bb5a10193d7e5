#include "tests/hygiene/fuzz/tool_readers.h"

#include <algorithm>
#include <deque>
#include <filesystem>
#include <functional>
#include <numeric>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "sim/base/check.h"
#include "sim/base/concat.h"
#include "sim/base/file.h"
#include "sim/base/owned_directory.h"
#include "sim/test_output/runner_commands.h"
#include "tests/hygiene/fuzz/bytes.h"
#include "tools/containers/engine/docker_engine.h"
#include "tools/containers/engine/http_server.h"
#include "tools/pack/open_pack.h"
#include "tools/store/run_record.h"

namespace gyre {
namespace {

std::string TarEntry(std::string_view name, char type, std::string_view link, std::string_view content) {
  constexpr size_t kBlock = 512;
  std::string header(kBlock, '\0');
  const auto put = [&](size_t at, std::string_view text) { header.replace(at, text.size(), text); };
  put(0, name.substr(0, 99));
  put(100, "0000755");
  put(124, absl::StrFormat("%011o", content.size()));
  put(148, "        ");
  header[156] = type;
  put(157, link.substr(0, 99));
  put(257, "ustar  ");
  const auto add = [](unsigned sum, char c) { return sum + static_cast<unsigned char>(c); };
  put(148, absl::StrFormat("%07o", std::accumulate(header.begin(), header.end(), 0U, add)));
  return Concat(header, content, std::string((kBlock - content.size() % kBlock) % kBlock, '\0'));
}

// Every path stays within three levels above the pack, and so within the test's own directory.
std::string PathOf(Bytes& bytes) {
  constexpr const char* kParts[] = {"root", "run", "a", "b", "..", ".", "", "outside", "run.json", "\xff"};
  std::string path = kParts[bytes.Below(2)];
  for (size_t left = bytes.Below(4); left > 0; --left) path += Concat("/", kParts[bytes.Below(std::size(kParts))]);
  return path;
}

class FakeHost final : public Host {
 public:
  explicit FakeHost(std::string root) : root_(std::move(root)) {}
  absl::StatusOr<std::unique_ptr<Node>> MakeNode(NodeSpec, uint32_t) override { return absl::UnimplementedError(""); }
  Node* AddContainer(NodeSpec, uint32_t, StartDelays) override { return nullptr; }
  void RemoveContainer(uint32_t) override {}
  void Publish(PublishedPorts, PublishedPorts, PublishedPorts) override {}
  std::string RootOfContainer(uint32_t) const override { return root_; }
  std::string PathOfMount(const Mount&) const override { return ""; }
  std::string RootOfFirstNode() const override { return root_; }
  int64_t RealtimeOfFirstNode() const override { return 0; }
  ProcessReport Report(uint32_t) const override { return {}; }
  void LeaveStanding() override {}
  std::vector<StandingProcess> Processes() const override { return {}; }
  std::string Stacks() override { return ""; }
  std::vector<std::pair<std::string, std::string>> Manifest() const override { return {}; }
  absl::Status Freeze() override { return absl::OkStatus(); }
  absl::Status Thaw() override { return absl::OkStatus(); }
  void Reconfigure(HostConfig) override {}
  void Reseed(uint64_t) override {}
  void ReportLoss(const std::string&) override {}
  uint64_t CallsPerNode() const override { return 0; }

 private:
  const std::string root_;
};

class FakeSite final : public EngineSite {
 public:
  Instant now() const override { return {}; }
  void Later(Duration, std::function<void()> act) override { acts_.push_back(std::move(act)); }
  void Send(Packet) override {}
  void Add(uint32_t, const std::string&, Node*) override {}
  absl::Status Boot(uint32_t index) override {
    acts_.emplace_back([this, index] { engine->OnLine(index, "started 0 1"); });
    return absl::OkStatus();
  }
  void Halt(uint32_t, const std::string&) override {}
  void Remove(uint32_t) override {}
  void Freeze(uint32_t, bool) override {}
  void Write(uint32_t, std::string) override {}
  void Log(uint32_t, std::string_view) override {}
  void Separate(const Grudge&) override {}
  void RecordFault(const Fault&, const std::string&, const char*) override {}
  Duration StartDelay(uint32_t) override { return {}; }
  Duration StepDelay(uint32_t, const StartStep&) override { return {}; }

  // Health checks never run out.
  void RunSomeActs() {
    for (int left = 8; left > 0 && !acts_.empty(); --left) {
      const std::function<void()> act = std::move(acts_.front());
      acts_.pop_front();
      act();
    }
  }

  ContainerEngine* engine = nullptr;

 private:
  std::deque<std::function<void()>> acts_;
};

}  // namespace

void FuzzPack(std::string_view input) {
  Bytes bytes(input);
  const auto text = [&] { return bytes.Take(bytes.Byte()); };
  std::string archive = TarEntry("gyre-pack-1", '0', "", text());
  for (const char* name : {"run", "root", "root/dev", "root/proc", "root/sys"}) archive += TarEntry(name, '5', "", "");
  for (std::filesystem::path at = "root"; const auto& part : std::filesystem::path(kPackMark).relative_path()) {
    archive += TarEntry((at /= part).native(), '5', "", "");
  }
  for (size_t left = bytes.Below(8); left > 0; --left) {
    const std::string name = PathOf(bytes);
    const char type = "00125556x"[bytes.Below(9)];
    const std::string link = bytes.Rarely(2) ? "../../outside" : PathOf(bytes);
    archive += TarEntry(name, type, link, type == '0' || type == 'x' ? text() : "");
  }
  archive += TarEntry("run/run.json", '0', "", bytes.rest()) + std::string(1024, '\0');

  const absl::StatusOr<OwnedDirectory> scratch = OwnedDirectory::CreateTemporary("fuzz-pack-");
  CHECK(scratch.ok());
  const std::string around = scratch->path() + "/1/2/3/4/5/6/7/8";
  CHECK(MakeDirectories(around + "/pack").ok() && MakeDirectories(around + "/outside").ok());
  CHECK(WriteFileAtomically(scratch->path() + "/archive", archive).ok());
  const absl::Status status = UnpackInto(scratch->path() + "/archive", around + "/pack");
  CHECK_THAT(status.message().find('\n') == absl::string_view::npos, status.ToString());
  CHECK(ListDirectory(around + "/outside")->empty() && ListDirectory(around)->size() == 2);
  if (status.ok()) ReadRecord(Concat(around, "/pack", kRunOfPack)).IgnoreError();
}

void FuzzTestOutput(std::string_view input) {
  const std::vector<std::string> reports(input.starts_with('<') ? 1 : 0, std::string(input));
  const TestResults results = ReadTestResults(input, reports);
  CHECK(FindTestFailure(input, reports).assertion.find('\n') == std::string::npos);
  ReportsNoTests(input);
  const auto has_all = [](std::string_view) { return true; };
  const std::vector<std::string> words = absl::StrSplit(ToAbsl(input.substr(0, input.find('\n'))), ' ');
  const std::string missing = MissingProofOf(results, {words, {}, has_all});
  CHECK(!missing.empty() || !results.runner.empty());
}

void FuzzDockerApi(std::string_view input) {
  static const absl::StatusOr<OwnedDirectory> kRoot = OwnedDirectory::CreateTemporary("fuzz-docker-");
  FakeHost host(kRoot->path());
  FakeSite site;
  docker::DockerEngine engine({.host = &host,
                               .find_image = [](const std::string& name) -> absl::StatusOr<Image> {
                                 if (!name.starts_with('i')) return absl::NotFoundError(name);
                                 return Image{.digest = "sha256:" + std::string(64, 'a'),
                                              .config = {.entrypoint = {"/app"}}};
                               },
                               .find_root = [](const Image&) -> absl::StatusOr<std::string> { return kRoot->path(); },
                               .is_free_name = [](const std::string&) { return true; },
                               .on_created = [](const NodeSpec&) {}});
  site.engine = &engine;
  engine.Attach(&site);
  Packet packet;
  packet.dest = kEngineNode;
  packet.dest_port = docker::kApiPort;
  for (const absl::string_view line : absl::StrSplit(ToAbsl(input), '\n')) {
    const std::vector<std::string> parts = absl::StrSplit(line, absl::MaxSplits(' ', 2));
    packet.bytes = std::string(line);
    if (parts.size() == 3) {
      ++packet.connection.count;
      packet.kind = Packet::Kind::kSyn;
      engine.OnPacket(packet);
      packet.bytes =
          Concat(parts[0], " ", parts[1], " HTTP/1.1\r\nContent-Length: ", parts[2].size(), "\r\n\r\n", parts[2]);
    }
    packet.kind = line.empty() ? Packet::Kind::kFin : Packet::Kind::kData;
    engine.OnPacket(packet);
    site.RunSomeActs();
  }
}

std::vector<std::string> SeedsOfToolReader(const std::string& target) {
  std::vector<std::string> seeds;
  if (target == "pack") {
    const std::string header = R"({"placeholders":{"/a":9},"placeholders-hex":{"2fff":9}})";
    const std::string entries("\2\0\1\2\0\1\0\0\1\11\0\1\0", 13);
    const std::string config = R"("config":{"bin":"/a","seed":1,"workload":"echo","env":["A=1"],"faults":[]})";
    seeds.push_back(Concat(std::string(1, static_cast<char>(header.size())), header, entries,
                           R"({"format":2,"rules":49,)", config, R"(,"manifest":{},"result":{"valid":false}})"));
  }
  if (target == "docker-api") {
    const std::string create =
        R"(POST /containers/create?name=a {"Image":"i","Cmd":["x"],"Env":["A=1"],"Labels":{"k":"v"},"User":"1:2",)"
        R"("Healthcheck":{"Test":["CMD","x"],"Interval":1000000},"ExposedPorts":{"80/tcp":{}},"HostConfig":)"
        R"({"PortBindings":{"80/tcp":[{"HostPort":"81"}]},"Binds":["v:/v"],)"
        R"("RestartPolicy":{"Name":"always"},"Memory":9}})"
        "\nPOST /containers/a/start \n";
    for (const char* rest : {"GET /containers/a/json \nGET /containers/json?all=1&filters={\"label\":[\"k=v\"]} \nGET "
                             "/containers/a/logs?stdout=1&tail=2 ",
                             "POST /containers/a/pause \nPOST /containers/a/stop?t=1 \nPOST /containers/a/restart "
                             "\nDELETE /containers/a?force=1 ",
                             "POST /containers/a/exec {\"Cmd\":[\"x\"]}\nPOST /containers/a/attach?stream=1&stdin=1 "
                             "\nabc\n\nPOST /containers/a/wait ",
                             "POST /networks/create {\"Name\":\"n\"}\nPOST /networks/n/connect "
                             "{\"Container\":\"a\"}\nGET /networks/n \nPOST /networks/prune ",
                             "POST /volumes/create {\"Name\":\"v\"}\nGET /volumes \nDELETE /volumes/v \nPUT "
                             "/containers/a/archive?path=/ x",
                             "GET /v1.47/images/i/json \nPOST /images/create?fromImage=i \nGET /info \nPOST "
                             "/containers/a/kill?signal=HUP "}) {
      seeds.push_back(create + rest);
    }
  }
  const std::string outputs = "tests/unit/sim/test_outputs/";
  for (const std::string& name : target == "test-output" ? *ListDirectory(outputs) : std::vector<std::string>()) {
    constexpr size_t kMaxInput = 1500;  // as in tests/hygiene/fuzz/run
    const std::string output = *ReadFile(outputs + name);
    seeds.push_back(output);
    if (output.size() > kMaxInput) seeds.push_back(output.substr(output.size() - kMaxInput));
  }
  return seeds;
}

}  // namespace gyre
