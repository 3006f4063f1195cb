/* A library for LD_PRELOAD that moves the wall clock by DAYS as soon as the file /run/stepped exists. */
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *time) {
    long result = syscall(SYS_clock_gettime, clock, time);
    if (clock == CLOCK_REALTIME && access("/run/stepped", F_OK) == 0) {
        time->tv_sec += DAYS * 86400L;
    }
    return (int) result;
}
