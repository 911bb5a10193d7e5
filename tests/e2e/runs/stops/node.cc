// A single-threaded echo node. The argument names a flaw that shows at the fifth request.
#include <cstddef>
#include <iostream>
#include <mutex>
#include <string>
#include <vector>

namespace {

std::string Field(const std::string& line, const std::string& name) {
  const size_t begin = line.find('"' + name + "\":") + name.size() + 3;
  const size_t end = line[begin] == '"' ? line.find('"', begin + 1) + 1 : line.find_first_of(",}", begin);
  return line.substr(begin, end - begin);
}

class Log {
 public:
  explicit Log(const std::string& flaw) : deadlocks_(flaw == "deadlock"), loops_(flaw == "loop") {}

  size_t Append(int id) {
    const std::scoped_lock lock(mutex_);
    served_.push_back(id);
    if (deadlocks_ && served_.size() == 5) std::cerr << "served " << Size() << '\n';
    size_t at = 0;
    while (served_[at] != id) {                  // the loop line
      if (!loops_ || served_.size() != 5) ++at;  // the loop line
    }
    return at;
  }

 private:
  size_t Size() {
    const std::scoped_lock lock(mutex_);  // the deadlock line
    return served_.size();
  }

  const bool deadlocks_;
  const bool loops_;
  std::mutex mutex_;
  std::vector<int> served_;
};

}  // namespace

int main(int argc, char** argv) {
  Log log(argc > 1 ? argv[1] : "");
  for (std::string line; std::getline(std::cin, line);) {
    const std::string id = Field(line, "msg_id");
    std::string body = R"("type":"init_ok")";
    if (Field(line, "type") == R"("echo")") {
      body = R"("type":"echo_ok","echo":)" + Field(line, "echo");
      body += R"(,"position":)" + std::to_string(log.Append(std::stoi(id)));
    }
    std::cout << R"({"src":)" << Field(line, "dest") << R"(,"dest":)" << Field(line, "src");
    std::cout << R"(,"body":{)" << body << R"(,"in_reply_to":)" << id << "}}\n" << std::flush;
  }
}
