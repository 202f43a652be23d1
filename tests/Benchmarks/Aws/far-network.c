// Delays IPv4 packets between network namespaces, so that a round trip takes a millisecond. It needs no netem in the kernel.
// Usage: far-network NAMESPACE...  Each gets a device "far"; the last byte of a packet's destination is its number, from 1.
// It prints a line when the devices exist, and ends with its standard input.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { MOST_HOSTS = 8, SLOTS = 2048, MTU = 9001, DESTINATION = 19 };

// Half a millisecond, less the time of waking up and copying.
static const long DELAY = 460000;

static struct packet {
    long due;
    ssize_t size;
    unsigned char bytes[MTU];
} queue[SLOTS];

static long now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000000000 + time.tv_nsec;
}

static int open_device(const char *space) {
    struct ifreq request = {.ifr_name = "far", .ifr_flags = IFF_TUN | IFF_NO_PI};
    int there = open(space, O_RDONLY);
    if (there < 0 || setns(there, CLONE_NEWNET)) err(1, "cannot enter %s", space);
    close(there);
    int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (device < 0 || ioctl(device, TUNSETIFF, &request)) err(1, "cannot create a device in %s", space);
    return device;
}

int main(int count, char **arguments) {
    struct pollfd files[MOST_HOSTS + 1] = {{.fd = STDIN_FILENO, .events = POLLIN}};
    int home = open("/proc/self/ns/net", O_RDONLY);
    if (count > MOST_HOSTS + 1 || home < 0) errx(2, "name at most %d namespaces", MOST_HOSTS);
    for (int host = 1; host < count; host++) files[host] = (struct pollfd){.fd = open_device(arguments[host]), .events = POLLIN};
    if (setns(home, CLONE_NEWNET)) err(1, "cannot leave the hosts");
    close(home);
    if (sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 1})) warn("delays will grow under load");
    puts("ready");
    fflush(stdout);
    for (unsigned long first = 0, end = 0; !files[0].revents;) {
        long left = first < end ? queue[first % SLOTS].due - now() : 0;
        ppoll(files, (nfds_t)count, first < end ? &(struct timespec){0, left > 0 ? left : 0} : NULL, NULL);
        for (int host = 1; host < count; host++) {
            struct packet *next = &queue[end % SLOTS];
            if (!files[host].revents || end - first == SLOTS) continue;
            if ((next->size = read(files[host].fd, next->bytes, MTU)) <= DESTINATION) continue;
            next->due = now() + DELAY;
            end += next->bytes[0] >> 4 == 4 && next->bytes[DESTINATION] > 0 && next->bytes[DESTINATION] < count;
        }

        for (; first < end && queue[first % SLOTS].due <= now(); first++) {
            struct packet *next = &queue[first % SLOTS];
            if (write(files[next->bytes[DESTINATION]].fd, next->bytes, (size_t)next->size) < 0) warn("a packet is lost");
        }
    }
}
