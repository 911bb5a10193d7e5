// The fuzz targets for packs, the output of test runners, and Docker's API.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace gyre {

// The input selects the entries of a tar archive, so that damage gets past the checksums.
void FuzzPack(std::string_view input);
void FuzzTestOutput(std::string_view input);
// Each line of the input is a request: "POST /containers/create {...}". Other lines are sent as they are.
void FuzzDockerApi(std::string_view input);

// Empty for the other targets. Reads tests/unit/sim/test_outputs, relative to the working directory.
std::vector<std::string> SeedsOfToolReader(const std::string& target);

}  // namespace gyre
