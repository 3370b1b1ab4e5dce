/* Shared by the models. */

#ifndef WITHOUT
#define WITHOUT 0
#endif

/* Whether a rule is in force. */
#define HAS(rule) (WITHOUT != rule)

/* With -DWITHOUT=GOAL it fails if the condition can hold, which shows that the model gets that far. */
#define REACHES(condition) assert(HAS(GOAL) || !(condition))

#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define MIN(a, b) ((a) < (b) -> (a) : (b))
