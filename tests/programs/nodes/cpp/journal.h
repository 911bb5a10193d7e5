// A file of records for nodes that may be killed. It is not made for disks that fail.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <string>

#include <nlohmann/json.hpp>

inline void ReplayJournal(const std::function<void(const nlohmann::json& record)>& apply) {
  std::ifstream in("journal");
  for (std::string line; std::getline(in, line);) apply(nlohmann::json::parse(line));
}

inline void AppendToJournal(const nlohmann::json& record) {
  static const int file = open("journal", O_CREAT | O_WRONLY | O_APPEND, 0644);
  const std::string line = record.dump() + "\n";
  if (write(file, line.data(), line.size()) == static_cast<ssize_t>(line.size()) && fdatasync(file) == 0) return;
  std::perror("journal");
  std::exit(1);
}
