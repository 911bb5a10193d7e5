// A unique-ids node with a thread for each request. Without an argument, nothing guards the counter.
#include <cstdio>
#include <iostream>
#include <mutex>
#include <string>
#include <thread>

std::mutex state;
long issued = 0;

std::string Field(const std::string& line, const std::string& name) {
  const size_t begin = line.find_first_not_of("\": ", line.find('"' + name + '"') + name.size() + 1);
  return line.substr(begin, line.find_first_of("\",}", begin) - begin);
}

long NextId(bool locks) {
  std::unique_lock<std::mutex> lock(state, std::defer_lock);
  if (locks) lock.lock();
  return ++issued;  // race
}

void Handle(const std::string& line, bool locks) {
  const std::string node = Field(line, "dest");
  std::printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%s,\"id\":\"%s-%ld\"}}\n",
              node.c_str(), Field(line, "src").c_str(), Field(line, "type").c_str(), Field(line, "msg_id").c_str(),
              node.c_str(), NextId(locks));
  std::fflush(stdout);
}

int main(int argc, char**) {
  for (std::string line; std::getline(std::cin, line);) std::thread(Handle, line, argc > 1).detach();
}
