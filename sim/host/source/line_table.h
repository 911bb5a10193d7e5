// LineTable: the instructions of one binary that can get a breakpoint, with their source lines. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/host/source/own_code.h"

namespace gyre {

struct LineTable {
  struct Site {
    uint64_t offset = 0;    // in the binary
    uint32_t file = 0;      // an index into `files`
    uint32_t line = 0;      // 0 without debug information
    uint32_t original = 0;  // the bytes that a breakpoint replaces
    uint64_t name = 0;      // for decisions; the same in a build elsewhere
  };

  std::string binary;
  std::vector<std::string> files;
  std::vector<Site> sites;  // by offset; optimized code can have several lines at one offset
  bool is_go = false;
  bool is_misplaced = false;  // the binary's lines do not begin at instructions, so there are no sites
  bool has_lines = true;  // otherwise the sites are lock calls and atomic instructions, and `files` names the binary
};

struct BinaryFile {
  int fd = -1;  // borrowed
  std::string path;
  bool is_own = false;  // unless --sources says otherwise
};

// The statements of the user's source files. The table is empty if the file is not a valid ELF file.
LineTable ReadLineTable(const BinaryFile& binary, const OwnCode& own);

}  // namespace gyre
