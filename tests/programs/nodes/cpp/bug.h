// The option --bug NAME of the nodes that are wrong on purpose.
#pragma once

#include <algorithm>
#include <cstdlib>
#include <initializer_list>
#include <iostream>
#include <string>
#include <string_view>

// The mistake that the command line asks for, or nothing.
inline std::string ChosenBug(int argc, char** argv, std::initializer_list<std::string_view> known) {
  if (argc == 1) return "";
  if (argc == 3 && std::string_view(argv[1]) == "--bug" && std::count(known.begin(), known.end(), argv[2]) > 0) {
    return argv[2];
  }
  std::cerr << "usage: " << argv[0] << " [--bug NAME], where NAME is one of:";
  for (const std::string_view name : known) std::cerr << " " << name;
  std::cerr << std::endl;
  std::exit(2);
}
