// The test expects a profile's timestamp to equal the current second, but the clock may tick in between.
// Report: DataDog/ddprof#33. With "fixed" the timestamp must be between two readings of the clock.
#include <cstdio>
#include <ctime>
#include <sstream>
#include <string>
#include <string_view>

std::string EncodeProfile() {
  std::ostringstream profile;
  profile << std::time(nullptr) << '\n';
  for (int sample = 0; sample < 1000; ++sample) profile << "function_" << sample << ' ' << sample % 7 << '\n';
  return profile.str();
}

int main(int argc, char** argv) {
  const bool fixed = argc > 1 && std::string_view(argv[1]) == "fixed";
  const std::time_t before = std::time(nullptr);
  const std::time_t stamp = std::stol(EncodeProfile());
  const std::time_t now = std::time(nullptr);
  if (fixed ? before <= stamp && stamp <= now : stamp == now) return 0;
  std::fprintf(stderr, "the profile is %ld s old\n", now - stamp);
  return 1;
}
