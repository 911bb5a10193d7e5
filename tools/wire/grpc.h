// The statuses and messages of gRPC as text. Pure functions, any thread.
#pragma once

#include <string>
#include <string_view>

namespace gyre {

// "UNAVAILABLE" for "14".
std::string GrpcStatusName(std::string_view code);

// Undoes the percent-encoding of the header grpc-message.
std::string GrpcStatusMessage(std::string_view encoded);

// The length-prefixed messages of a stream. There is no schema, so fields have numbers, as in `protoc --decode_raw`:
// {1: "key", 2: {1: 7}}.
std::string GrpcMessagesText(std::string_view bytes);

}  // namespace gyre
