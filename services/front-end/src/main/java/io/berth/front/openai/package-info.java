/** All that Berth knows of OpenAI's API: models, conversations, errors and tokens. */
package io.berth.front.openai;
