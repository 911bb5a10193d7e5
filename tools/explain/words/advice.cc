#include "tools/explain/words/advice.h"

#include <algorithm>
#include <iterator>

#include "absl/status/statusor.h"
#include "sim/base/file.h"

namespace gyre {
namespace {

constexpr Advice kAdvice[] = {
    {.language = "",
     .encode = "json.dumps(message) in Python, JSON.stringify(message) in JavaScript",
     .flush = "in Python print(..., flush=True)",
     .log = "in Python print(..., file=sys.stderr)",
     .newline = "Python's print adds it",
     .one_line = "in Python json.dumps(message)",
     .run = "in Python node.run()"},
    {.language = "cpp",
     .encode = "in C++ message.dump(), with nlohmann-json",
     .flush = "in C++ std::cout << std::flush",
     .log = "in C++ std::cerr << ...",
     .newline = "C++'s std::endl adds it",
     .one_line = "in C++ message.dump(), with nlohmann-json",
     .run = "in C++ node.Run()"},
    {.language = "go",
     .encode = "in Go json.Marshal(message)",
     .flush = "in Go Flush() on the bufio.Writer",
     .log = "in Go log.Println(...)",
     .newline = "Go's fmt.Println adds it",
     .one_line = "in Go json.Marshal(message)",
     .run = "in Go node.Run()"},
    {.language = "java",
     .encode = "in Java use a library such as Gson, not toString()",
     .flush = "in Java System.out.flush()",
     .log = "in Java System.err.println(...)",
     .newline = "Java's println adds it",
     .one_line = "in Java new Gson().toJson(message)",
     .run = "in Java node.run()"},
    {.language = "javascript",
     .encode = "in JavaScript JSON.stringify(message)",
     .flush = "in JavaScript console.log(...) flushes",
     .log = "in JavaScript console.error(...)",
     .newline = "JavaScript's console.log adds it",
     .one_line = "in JavaScript JSON.stringify(message)",
     .run = "in JavaScript node.run()"},
    {.language = "python",
     .encode = "in Python json.dumps(message)",
     .flush = "in Python print(..., flush=True)",
     .log = "in Python print(..., file=sys.stderr)",
     .newline = "Python's print adds it",
     .one_line = "in Python json.dumps(message)",
     .run = "in Python node.run()"},
    {.language = "ruby",
     .encode = "in Ruby JSON.generate(message)",
     .flush = "in Ruby $stdout.flush",
     .log = "in Ruby warn(...)",
     .newline = "Ruby's puts adds it",
     .one_line = "in Ruby JSON.generate(message)",
     .run = "in Ruby the method that reads stdin"},
    {.language = "rust",
     .encode = "in Rust serde_json::to_string(&message)",
     .flush = "in Rust std::io::stdout().flush()",
     .log = "in Rust eprintln!(...)",
     .newline = "Rust's println! adds it",
     .one_line = "in Rust serde_json::to_string(&message)",
     .run = "in Rust node.run()"},
};

// An interpreter's name, without a version, and the file extension of its programs.
struct Interpreted {
  std::string_view language;
  std::string_view interpreter;
  std::string_view ending;
};
constexpr Interpreted kInterpreted[] = {
    {"java", "java", ".jar"}, {"javascript", "node", ".js"}, {"python", "python", ".py"}, {"ruby", "ruby", ".rb"}};

// A string that a compiler leaves in its binaries. Rust and Go may link with C++, so C++ is checked last.
struct Compiled {
  std::string_view language;
  std::string_view mark;
};
constexpr Compiled kCompiled[] = {{"go", "\xff Go buildinf:"}, {"rust", "/rustc/"}, {"cpp", "GLIBCXX_"}};

bool IsCalled(std::string_view path, std::string_view interpreter) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  return name.starts_with(interpreter) &&
         name.find_first_not_of("0123456789.", interpreter.size()) == std::string_view::npos;
}

}  // namespace

const Advice& AdviceFor(std::string_view language) {
  const auto found = std::find_if(std::begin(kAdvice), std::end(kAdvice),
                                  [&](const Advice& advice) { return advice.language == language; });
  return found == std::end(kAdvice) ? kAdvice[0] : *found;
}

std::string_view LanguageOf(const Program& program) {
  for (const Interpreted& row : kInterpreted) {
    const std::string& started = program.interpreter.empty() ? program.bin : program.interpreter[0];
    if (IsCalled(started, row.interpreter) || program.bin.ends_with(row.ending)) return row.language;
  }
  const absl::StatusOr<std::string> bytes = ReadFile(program.bin);
  if (!bytes.ok() || !bytes->starts_with("\x7f"
                                         "ELF"))
    return "";
  const auto found = std::find_if(std::begin(kCompiled), std::end(kCompiled),
                                  [&](const Compiled& row) { return bytes->find(row.mark) != std::string::npos; });
  return found == std::end(kCompiled) ? "" : found->language;
}

}  // namespace gyre
