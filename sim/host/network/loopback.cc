// TCP within a node is the kernel's, which decides much by its own clock: it delays acknowledgements, by up to 40 ms,
// and holds back short segments until one comes (Nagle), paces what it sends (bbr), sizes buffers by the round trips it
// measures, and keeps a closed connection's port for a minute. To a node, whose time is virtual, data would then arrive
// when it happens to. A packet that is sent over lo is received, and answered, before the call that sends it returns
// (packet_barrier.h: or soon after).
// So with each segment acknowledged at once and nothing measured, a call leaves all data where it can be read.
// tcp(7), rtnetlink(7), Documentation/networking/ip-sysctl.rst.
#include "sim/host/network/loopback.h"

#include <fcntl.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

#include "sim/host/network/routes.h"

namespace gyre {
namespace {

// Sorted by path. One that this kernel does not have has nothing to be set.
constexpr struct {
  const char* path;
  const char* value;
} kSettings[] = {
    {"/proc/sys/net/core/somaxconn", "65535"},                   // see OnListen
    {"/proc/sys/net/ipv4/icmp_ratemask", "0"},                   // refusals of datagrams are not counted by the second
    {"/proc/sys/net/ipv4/ip_unprivileged_port_start", "0"},      // any user may listen at port 80, as in containers
    {"/proc/sys/net/ipv4/tcp_autocorking", "0"},                 // nothing waits for a transmission to be over
    {"/proc/sys/net/ipv4/tcp_challenge_ack_limit", "2147483647"},  // these are not counted by the second either
    {"/proc/sys/net/ipv4/tcp_congestion_control", "reno"},       // neither paces nor measures
    {"/proc/sys/net/ipv4/tcp_early_retrans", "0"},               // no probes of a silent peer
    {"/proc/sys/net/ipv4/tcp_fin_timeout", "100000"},            // a connection that is half closed stays so
    {"/proc/sys/net/ipv4/tcp_invalid_ratelimit", "0"},           // each segment outside of the window is answered
    {"/proc/sys/net/ipv4/tcp_keepalive_time", "100000"},         // a silent connection stays
    {"/proc/sys/net/ipv4/tcp_limit_output_bytes", "1073741824"}, // nothing waits for what we have not read yet
    {"/proc/sys/net/ipv4/tcp_max_tw_buckets", "0"},              // a closed connection's port is free
    {"/proc/sys/net/ipv4/tcp_moderate_rcvbuf", "0"},             // buffers keep their sizes
    {"/proc/sys/net/ipv4/tcp_no_metrics_save", "1"},             // no connection inherits what another one measured
    {"/proc/sys/net/ipv4/tcp_notsent_lowat", "131072"},          // what a send takes is counted in bytes, and not in
                                                                 // the kernel's memory, which follows from its pages
    {"/proc/sys/net/ipv4/tcp_orphan_retries", "127"},            // a closed socket keeps offering its last data
    {"/proc/sys/net/ipv4/tcp_retries2", "127"},                  // and so does one of a paused node
    {"/proc/sys/net/ipv4/tcp_rmem", "4096 2097152 33554432"},    // about the sizes to which buffers would grow
    {"/proc/sys/net/ipv4/tcp_slow_start_after_idle", "0"},       // a silence changes nothing
    {"/proc/sys/net/ipv4/tcp_syn_retries", "127"},               // how long a connect takes is counted in virtual time
    {"/proc/sys/net/ipv4/tcp_synack_retries", "0"},              // see handshake.cc
    {"/proc/sys/net/ipv4/tcp_timestamps", "0"},                  // packets do not reveal the time
    {"/proc/sys/net/ipv4/tcp_wmem", "4096 16777216 33554432"},   // more than a peer's window and what waits behind it
    {"/proc/sys/net/ipv6/auto_flowlabels", "0"},                 // no hashes with a key that the kernel drew
    {"/proc/sys/net/ipv6/icmp/ratelimit", "0"},                  // as icmp_ratemask
    {"/proc/sys/net/ipv6/icmp/ratemask", "255"},
};

bool Set(const char* path, const char* value) {
  const int fd = open(path, O_WRONLY | O_CLOEXEC);
  if (fd < 0) return errno == ENOENT;
  const auto size = static_cast<ssize_t>(std::strlen(value));
  const bool set = write(fd, value, static_cast<size_t>(size)) == size;
  const int error = errno;
  close(fd);
  errno = error;
  return set;
}

}  // namespace

bool RaiseLoopback() {
  const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  ifreq request{};
  std::strcpy(request.ifr_name, "lo");
  request.ifr_flags = IFF_UP | IFF_RUNNING;
  const bool raised = fd >= 0 && ioctl(fd, SIOCSIFFLAGS, &request) == 0;
  const int error = errno;
  if (fd >= 0) close(fd);
  errno = error;
  return raised;
}

bool FreeLoopbackOfTimers() {
  for (const auto& setting : kSettings) {
    if (!Set(setting.path, setting.value)) return false;
  }
  return RouteLoopback();
}

}  // namespace gyre
