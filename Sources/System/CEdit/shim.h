/* libedit in its readline dress. Its settings are global variables, which Swift 6 does not let through: they
   are set here. */
#include <stdio.h>
#include <editline/readline.h>

/* `complete` is asked for every word; nothing else is, such as names of files. */
static inline void torc_edit_complete_with(char **(*complete)(const char *, int, int)) {
    rl_attempted_completion_function = complete;
}

/* libedit sets the terminal up anew with every line, and then calls this. By itself it would switch to the editing mode only after
   the prompt, and a Ctrl-C in between would end the program. */
static int torc_edit_control_c_is_a_key(void) {
    int result = rl_parse_and_bind("setty -d -isig");
    rl_prep_terminal(1);
    return result;
}

/* While a line is edited Ctrl-C is a key like others, and takes the line away; at other times it is a signal as ever. */
static inline void torc_edit_control_c_clears_the_line(void) {
    rl_pre_input_hook = torc_edit_control_c_is_a_key;
    rl_parse_and_bind("bind ^C em-kill-line");
}

/* Inside `complete`: whatever it returns is the last word. */
static inline void torc_edit_completion_is_over(void) { rl_attempted_completion_over = 1; }

/* Inside `complete`: the line as far as it is written. */
static inline const char *torc_edit_line(void) { return rl_line_buffer; }
