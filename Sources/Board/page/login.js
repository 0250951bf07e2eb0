/* Who looks. The password goes to the node once, for a token; only that is kept, for this tab and this node. It never stands in an
   address, so where the page goes on at another node it asks again.

   Whenever the user changes the page is loaded anew: nothing that one was shown is left for the next. */

/** A node answers wrong tries late. */
const LOGIN_PATIENCE = 15000;
/** By this field the node knows not to have the browser ask for a password, which the browser would keep. */
const FROM_PAGE = {'X-Requested-With': 'torc'};

class Login {
    constructor(section, button) {
        this.section = section;
        this.form = section.querySelector('form');
        this.button = button;
        /** {token, user, until}; null: nobody has logged in. */
        this.session = JSON.parse(sessionStorage.getItem('login'));
        this.form.addEventListener('submit', event => {
            event.preventDefault();
            this.enter();
        });
        button.addEventListener('click', () => this.session ? this.logOut() : this.demand());
        if (this.session) Object.assign(button, {hidden: false, textContent: `Log out ${this.session.user}`});
        section.querySelector('.plain').hidden = isSecureContext;
    }

    get isAsking() { return !this.section.hidden; }

    /** As `fetch`, in the name of the user. */
    async fetch(path, options) {
        const headers = {...FROM_PAGE, ...this.session && {Authorization: `Bearer ${this.session.token}`}};
        const answer = await fetch(path, {...options, headers, cache: 'no-store'});
        if (answer.status === 401) this.onUnknown();
        if (answer.status === 403) this.button.hidden = false;
        return answer;
    }

    onUnknown() {
        if (!this.session) return this.demand();
        const {user, until} = this.session;
        this.leave(Date.now() >= until ? 'Your login has expired.' : `Your login has ended: ${user} was removed, switched off or given another password.`);
    }

    /** An error of the node, for people. */
    words(error) {
        return error.replace(/access a key$/, 'access this key')
            .replace(/^NOPERM (No|.* has no) permissions to/, () => `${this.session?.user ?? 'The default user'} may not`);
    }

    demand() {
        if (this.isAsking) return;
        write(this.section.querySelector('p'), sessionStorage.getItem('why') ?? state.former?.textContent ?? 'This ring is shown to its users only.');
        sessionStorage.removeItem('why');
        this.section.hidden = false;
        document.body.classList.add('asking');
        document.title = 'Log in to Torc';
        this.form.elements.user.focus();
    }

    async enter() {
        const {user, password, send} = this.form.elements, fault = this.section.querySelector('.fault');
        const basic = btoa(String.fromCharCode(...new TextEncoder().encode(`${user.value.trim()}:${password.value}`)));
        const begun = Date.now();
        password.value = '';
        send.disabled = true;
        write(fault, '');
        try {
            const answer = await fetch('login', {method: 'POST', headers: {...FROM_PAGE, Authorization: `Basic ${basic}`}, signal: AbortSignal.timeout(LOGIN_PATIENCE)});
            const told = await answer.json();
            if (answer.ok) {
                // The node counts whole seconds.
                sessionStorage.setItem('login', JSON.stringify({token: told.token, user: told.user, until: begun + (told.expires_in - 1) * 1000}));
                return location.reload();
            }
            write(fault, answer.status === 401 ? 'The user or the password is wrong, or the user is switched off.' : `The node says: ${told.error}`);
        } catch {
            write(fault, 'The node does not answer. Try again, or open another node of the ring.');
        }
        send.disabled = false;
        password.focus();
    }

    logOut() {
        // The address names the key that was looked at.
        history.replaceState(null, '', location.pathname);
        this.leave('You are logged out.');
    }

    leave(why) {
        sessionStorage.removeItem('login');
        sessionStorage.setItem('why', why);
        location.reload();
    }
}

const login = new Login($('#login'), $('#user'));
