// PythonLayout: the offsets in CPython's structures, read from the running interpreter. One thread: the tracer.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <vector>

namespace gyre {

// Addresses in the process; 0: this version has no such symbol.
struct PythonSymbols {
  uint64_t state = 0;    // _PyRuntime
  uint64_t version = 0;  // Py_Version, from 3.11 on
  uint64_t bytes_type = 0;
  uint64_t code_type = 0;
  uint64_t text_type = 0;
  uint64_t tuple_type = 0;
  uint64_t type_type = 0;
};

struct PythonLayout {
  // The path from _PyRuntime to the frames of a thread.
  struct Threads {
    uint64_t interpreters = 0;               // _PyRuntimeState: the first interpreter
    uint64_t first = 0;                      // PyInterpreterState: the first thread
    std::vector<uint64_t> ids = {};          // PyThreadState: the candidates for native_thread_id
    uint64_t frame = 0;                      // PyThreadState: current_frame, or cframe
    std::optional<uint64_t> in_cframe = {};  // _PyCFrame: current_frame
    uint64_t caller = 0;                     // _PyInterpreterFrame: previous
    uint64_t code = 0;                       // _PyInterpreterFrame: f_executable
    uint64_t instruction = 0;                // _PyInterpreterFrame: instr_ptr
  };
  static constexpr uint64_t kNextThread = 8;

  Threads threads;
  bool is_free_threaded = false;
  uint64_t type = 0;    // of any object
  uint64_t length = 0;  // of a string, a tuple, bytes or a code object
  // PyCodeObject
  uint64_t constants = 0;
  uint64_t file = 0;
  uint64_t name = 0;
  uint64_t first_line = 0;
  uint64_t lines = 0;
  uint64_t bytecodes = 0;
  // The start of the content in other objects.
  uint64_t bytes = 0;
  uint64_t items = 0;
  uint64_t ascii_text = 0;
  uint64_t other_text = 0;
};

// Returns nullopt before 3.11, before the loader has relocated the interpreter, or if a field is missing.
std::optional<PythonLayout> ReadPythonLayout(pid_t pid, const PythonSymbols& symbols);

}  // namespace gyre
